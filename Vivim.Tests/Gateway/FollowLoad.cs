using Grpc.Core;
using Vivim.Faults.Traffic;
using Vivim.Protocol;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway;

/// <summary>
/// Sends a crowd's transactions and records the acknowledgements. Each person follows and unfollows one neighbour in turn.
/// Every transaction must succeed, after any number of attempts.
/// </summary>
internal sealed class FollowLoad : IDisposable
{
    private readonly Crowd crowd;
    private readonly Dictionary<Hash256, TransactionEnvelope> unacknowledged;
    private (int Count, TaskCompletionSource Reached) goal = (int.MaxValue, new TaskCompletionSource());

    private FollowLoad(Crowd crowd, int each)
    {
        this.crowd = crowd;
        unacknowledged = crowd.NextFollows(crowd.Count * each, neighbours: 1).ToDictionary(crowd.IdOf);
        Transactions = [.. unacknowledged];
    }

    /// <summary>All of it, with ids, in the order of sending.</summary>
    public IReadOnlyList<KeyValuePair<Hash256, TransactionEnvelope>> Transactions { get; }

    /// <summary>What was sent before.</summary>
    public IEnumerable<TransactionEnvelope> Registrations => crowd.Registrations;

    public HashSet<Hash256> Acknowledged { get; } = [];

    public bool IsAcknowledged => unacknowledged.Count == 0;

    /// <summary>Registers people and signs what they will send.</summary>
    /// <param name="each">Transactions of each person.</param>
    public static async Task<FollowLoad> PrepareAsync(NodeProcess node, int people, int each) =>
        new(await Crowd.RegisterAsync(node.Client, people, CancellationToken.None), each);

    /// <summary>Completes when that many are acknowledged.</summary>
    public Task ReachedAsync(int count)
    {
        goal = (count, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        return goal.Reached.Task;
    }

    /// <summary>Sends all unacknowledged transactions on one stream. Reads answers until the last arrives or the node dies.</summary>
    public async Task SendAsync(NodeProcess node)
    {
        using var call = new V1.Chain.ChainClient(node.Channel).SubmitMany();
        var sent = unacknowledged.ToList();
        // HttpClient may never finish a write that is under way when the node ends the call.
        using var ended = new CancellationTokenSource();
        var sending = SendAllAsync(call.RequestStream, sent).WaitAsync(ended.Token);
        try
        {
            foreach (var (id, _) in sent)
            {
                if (!await call.ResponseStream.MoveNext(CancellationToken.None)) return;
                Note(id, call.ResponseStream.Current);
            }
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.Internal or StatusCode.Cancelled)
        {
            // The node is gone; what has no answer is sent again.
        }
        finally
        {
            await ended.CancelAsync();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sends until all is acknowledged, and waits until all is in blocks.</summary>
    public async Task FinishAsync(NodeProcess node)
    {
        await Eventually.Async(async () =>
        {
            await SendAsync(node);
            return IsAcknowledged;
        });
        await Eventually.Async(async () => (await node.Client.GetStatusAsync()).PoolPending == 0);
    }

    public void Dispose() => crowd.Dispose();

    private static async Task SendAllAsync(
        IClientStreamWriter<V1.SubmitRequest> requests, List<KeyValuePair<Hash256, TransactionEnvelope>> transactions)
    {
        foreach (var (_, envelope) in transactions) await requests.WriteAsync(new V1.SubmitRequest { Transaction = envelope.ToMessage() });
        await requests.CompleteAsync();
    }

    private void Note(Hash256 id, V1.SubmitManyResponse answer)
    {
        if (answer.Refused is { } refused)
        {
            // Only these ask for another attempt; what stands behind a refused one may have a gap.
            Assert.True(refused.Reason is "POOL_FULL" or "OUTCOME_UNKNOWN" or "NONCE_GAP", refused.ToString());
            return;
        }

        Assert.Equal(id.ToString(), answer.Accepted.TransactionId);
        Acknowledged.Add(id);
        unacknowledged.Remove(id);
        if (Acknowledged.Count >= goal.Count) goal.Reached.TrySetResult();
    }
}
