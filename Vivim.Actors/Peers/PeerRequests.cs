using System.Security.Cryptography;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>The requests of one channel that wait for a peer's answer. The channel keeps its own frames. Thread-safe.</summary>
public sealed class PeerRequests<TAnswer>(ActivityMeter meter, TimeProvider clock)
    where TAnswer : class
{
    /// <summary>The most requests that wait for one peer, so that a silent one cannot fill the table.</summary>
    public const int MaxPerPeer = 2_048;

    /// <summary>The size at which only members are still asked, since anybody can make more outsiders.</summary>
    public const int MaxPending = 16_384;

    private readonly Lock gate = new();
    private readonly Dictionary<PeerId, Dictionary<ulong, TaskCompletionSource<TAnswer>>> pending = [];
    private int count;

    /// <summary>Asks a peer, or <see cref="PeerId.Members"/>, of whom the first answer counts.</summary>
    /// <param name="send">Sends the request under an id, which its answer must repeat.</param>
    /// <returns>Null after the timeout, or at once if the table is full.</returns>
    public async Task<TAnswer?> Ask(PeerId to, Action<ulong> send, TimeSpan timeout, CancellationToken cancellation)
    {
        // Random, so that a late answer to an earlier process matches no new request.
        var id = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var call = new TaskCompletionSource<TAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!TryAdd(to, id, call))
        {
            meter.Fail($"{to} is not asked, because too many requests wait for an answer");
            return null;
        }

        try
        {
            send(id);
            var answer = await call.Task.WaitAsync(timeout, clock, cancellation);
            meter.Count(hasFailed: false);
            return answer;
        }
        catch (TimeoutException)
        {
            // On a busy thread pool, the timer can overtake the continuation of an answer that came in time.
            var isAnswered = call.Task.IsCompleted;
            meter.Count(hasFailed: !isAnswered);
            return isAnswered ? await call.Task : null;
        }
        finally
        {
            Remove(to, id);
        }
    }

    /// <summary>Hands an answer to its request. It ignores a late answer, and that of a peer who was not asked.</summary>
    public void Complete(PeerId from, ulong id, TAnswer answer)
    {
        lock (gate)
        {
            var call = Find(from) ?? (from.IsMember ? Find(PeerId.Members) : null);
            call?.TrySetResult(answer);
        }

        TaskCompletionSource<TAnswer>? Find(PeerId asked) => pending.GetValueOrDefault(asked)?.GetValueOrDefault(id);
    }

    private bool TryAdd(PeerId to, ulong id, TaskCompletionSource<TAnswer> call)
    {
        lock (gate)
        {
            if (count >= MaxPending && !to.IsMember && to != PeerId.Members) return false;
            var calls = pending.GetValueOrDefault(to) ?? [];
            if (calls.Count >= MaxPerPeer || !calls.TryAdd(id, call)) return false;
            pending[to] = calls;
            meter.Backlog = ++count;
            return true;
        }
    }

    private void Remove(PeerId to, ulong id)
    {
        lock (gate)
        {
            pending[to].Remove(id);
            if (pending[to].Count == 0) pending.Remove(to);
            meter.Backlog = --count;
            if (count < MaxPerPeer / 2) meter.Outage.End();
        }
    }
}
