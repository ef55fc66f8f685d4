using Google.Protobuf;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Decisions;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing.Auditing;

/// <summary>Consecutive entries whose anchors are proven.</summary>
internal sealed record EntryRange(long First, long Last);

/// <summary>Verifies segments against proofs of their anchors, so it trusts neither the files nor the node.</summary>
/// <param name="sender">Who must have anchored them. If null, the first anchor's author.</param>
internal sealed class SegmentVerifier(VivimClient client, GenesisFile genesis, Did? sender)
{
    private const int KeysPerProof = 100;

    private readonly List<EntryRange> verified = [];

    public Did? Sender { get; private set; } = sender;

    public long Anchors { get; private set; }

    /// <exception cref="CommandFailedException">SEGMENT_INVALID.</exception>
    public async Task VerifyAsync(string path, CancellationToken cancellationToken)
    {
        var segment = SegmentFile.Read(path);
        if (segment.ChainId != genesis.ChainId)
        {
            throw Refuse(path, $"it is of the chain {segment.ChainId}, not {genesis.ChainId}");
        }

        var next = segment.FirstSequence;
        foreach (var batches in segment.Batches.Chunk(KeysPerProof))
        {
            var keys = Array.ConvertAll(batches, batch => SocialKey.Anchor(new Hash256(batch.Anchor.Span)));
            var facts = await client.ProveFactsAsync(keys.DistinctBy(Convert.ToHexString), genesis, cancellationToken);
            foreach (var (batch, key) in batches.Zip(keys))
            {
                var anchor = facts.ValueOf(key) is { } value ? AnchorRecord.FromBytes(value.Span) : null;
                if (FindFault(batch, anchor, next) is { } fault)
                {
                    throw Refuse(path, $"entries {next} to {next + batch.Entries.Count - 1} {fault}");
                }

                next += batch.Entries.Count;
                Anchors++;
            }
        }

        verified.Add(new EntryRange(segment.FirstSequence, next - 1));
    }

    /// <summary>Joins the verified segments into ranges without a gap.</summary>
    public List<EntryRange> ListRanges()
    {
        List<EntryRange> ranges = [];
        foreach (var range in verified.OrderBy(range => range.First))
        {
            if (ranges is [.., var last] && range.First <= last.Last + 1)
            {
                ranges[^1] = last with { Last = Math.Max(last.Last, range.Last) };
            }
            else
            {
                ranges.Add(range);
            }
        }

        return ranges;
    }

    private static CommandFailedException Refuse(string path, string fault) => new("SEGMENT_INVALID", $"{path}: {fault}");

    private static bool IsNumbered(ByteString entry, long sequence)
    {
        try
        {
            return V1.DecisionLogEntry.Parser.ParseFrom(entry).Sequence == sequence;
        }
        catch (InvalidProtocolBufferException)
        {
            return false;
        }
    }

    private string? FindFault(V1.AnchoredEntries batch, AnchorRecord? anchor, long first)
    {
        if (anchor?.Kind != LogSegmentCodec.AnchorKind) return "have no anchor on the chain";
        Sender ??= anchor.Author;
        if (anchor.Author != Sender) return $"are anchored by {anchor.Author}, not by {Sender}";
        var root = LogSegmentCodec.ComputeRoot(batch.Entries.Select(entry => Hash256.Of(entry.Span)));
        if (anchor.Count != batch.Entries.Count || anchor.Root != root)
        {
            return $"do not match their anchor in block {anchor.Height}";
        }

        // Each batch has its own anchor, so only the numbers show one that is left out or moved.
        return batch.Entries.Index().All(entry => IsNumbered(entry.Item, first + entry.Index))
            ? null
            : "are not the ones with these numbers";
    }
}
