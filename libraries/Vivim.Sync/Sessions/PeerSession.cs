using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Sync.Ranges;

namespace Vivim.Sync.Sessions;

/// <summary>Sends a message to a peer, and returns its answer.</summary>
public delegate Task<SyncPacket> Exchange(SyncPacket request, CancellationToken cancellation);

/// <summary>
/// The initiator's side of one reconciliation. It ends with SYNC_UNFINISHED if the peer goes on without limit, and with
/// <see cref="MalformedException"/> if an answer does not fit its request.
/// </summary>
public sealed class PeerSession(Exchange exchange)
{
    private const int MaxFruitlessAnswers = 200;
    private const int MaxRounds = 10_000;
    private const long MaxReceivedBytes = 256 << 20;

    private int fruitlessAnswers;

    /// <summary>The messages that the peer has answered.</summary>
    public int Rounds { get; private set; }

    /// <summary>The size of all requests.</summary>
    public long SentBytes { get; private set; }

    /// <summary>The size of all answers.</summary>
    public long ReceivedBytes { get; private set; }

    /// <summary>Sends a message, and returns an answer of the type that belongs to it.</summary>
    public async Task<SyncPacket> AskAsync(SyncPacket request, CancellationToken cancellation)
    {
        if (ReceivedBytes > MaxReceivedBytes || Rounds == MaxRounds)
        {
            throw ErrorReason.SyncUnfinished.Because(
                $"the peer has still more after {Rounds} answers and {ReceivedBytes} bytes");
        }

        var answer = await exchange(request, cancellation);
        Rounds++;
        SentBytes += request.CalculateSize();
        ReceivedBytes += answer.CalculateSize();
        var expected = request.TypeCase switch
        {
            SyncPacket.TypeOneofCase.Head or SyncPacket.TypeOneofCase.Object => SyncPacket.TypeOneofCase.Head,
            SyncPacket.TypeOneofCase.Have => SyncPacket.TypeOneofCase.Have,
            _ => SyncPacket.TypeOneofCase.Object,
        };
        return answer.TypeCase == expected && answer.Version == SyncMessages.Version
            ? answer
            : throw new MalformedException(
                $"the peer has answered {request.TypeCase} with {answer.TypeCase} of version {answer.Version}");
    }

    /// <summary>Notes whether an answer has brought anything new.</summary>
    public void NoteProgress(bool hasProgressed)
    {
        fruitlessAnswers = hasProgressed ? 0 : fruitlessAnswers + 1;
        if (fruitlessAnswers < MaxFruitlessAnswers) return;
        throw ErrorReason.SyncUnfinished.Because($"the peer has answered {MaxFruitlessAnswers} times without progress");
    }

    /// <summary>Compares a set with the peer's by ranges.</summary>
    /// <param name="enough">The search ends early once it has found this many differences.</param>
    public async Task<Differences> FindDifferencesAsync(RangeSet set, int enough, CancellationToken cancellation)
    {
        var found = new Differences();
        var frame = NegentropyCore.Initiate(set);
        while (frame is not null && found.Count < enough)
        {
            var answer = await AskAsync(SyncMessages.Have(frame), cancellation);
            var before = found.Count;
            frame = NegentropyCore.Continue(set, answer.Have.Frame.Span, found);
            NoteProgress(found.Count > before);
        }

        return found;
    }
}
