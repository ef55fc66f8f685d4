using Google.Protobuf;
using Vivim.Agents.Auditing;
using Vivim.Agents.Persistence;
using Vivim.Protocol.Decisions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Archive;

/// <summary>Collects whole anchors into a segment. It copies bytes and validates none, so a fault stays for the audit.</summary>
internal sealed class SegmentBuilder(string chainId, long firstSequence, long nowMs)
{
    /// <summary>Reading one archived entry unpacks its whole segment.</summary>
    private const int FullBytes = 1 << 20;

    private readonly LogSegment segment = new() { ChainId = chainId, FirstSequence = firstSequence };
    private readonly HashSet<string> agents = [];
    private long bytes;

    public LogSegmentInfo Info { get; } = new() { FirstSequence = firstSequence, LastSequence = firstSequence - 1 };

    /// <summary>The time of the first anchor's last entry, or null while the segment is empty.</summary>
    public long? FirstMs { get; private set; }

    public bool IsFull => bytes >= FullBytes;

    /// <summary>Those who have entries in the segment.</summary>
    public IReadOnlyCollection<string> Agents => agents;

    /// <summary>Adds the next anchor, unless one of its entries is too young.</summary>
    /// <exception cref="InvalidDataException">The anchor's row is damaged, or an entry is dated in the future.</exception>
    public bool TryAdd(LogAnchor anchor, LogTable log, long beforeMs)
    {
        var count = anchor.LastSequence - Info.LastSequence;
        if (count > LogAnchorer.MaxEntries)
        {
            throw new InvalidDataException(
                $"no anchor follows entry {Info.LastSequence} of the agents' log: see vivim audit, and restore a backup");
        }

        var rows = log.ReadRange(Info.LastSequence + 1, anchor.LastSequence).ToDictionary(row => row.Sequence);
        var entries = rows.Values.Select(row => row.TryParse()).OfType<DecisionLogEntry>().ToList();
        if (entries.Find(entry => entry.AtMs > nowMs + TimeSpan.MillisecondsPerDay) is { } ahead)
        {
            // Either clock may be the wrong one, and a guess could delete entries too early.
            var time = DateTimeOffset.FromUnixTimeMilliseconds(ahead.AtMs);
            throw new InvalidDataException(
                $"entry {ahead.Sequence} of the agents' log is dated {time:u}, so archiving waits: check the nodes' clocks");
        }

        if (entries.Exists(entry => entry.AtMs >= beforeMs)) return false;

        var batch = new AnchoredEntries { Anchor = ByteString.CopyFrom(anchor.Transaction.IdOn(chainId).Bytes) };
        for (var sequence = Info.LastSequence + 1; sequence <= anchor.LastSequence; sequence++)
        {
            batch.Entries.Add(ByteString.CopyFrom(rows.GetValueOrDefault(sequence)?.Bytes ?? []));
        }

        segment.Batches.Add(batch);
        bytes += batch.CalculateSize();
        agents.UnionWith(entries.Select(entry => entry.Agent).Where(agent => agent.Length > 0));
        Info.LastSequence = anchor.LastSequence;
        Info.LastMs = entries.Select(entry => entry.AtMs).Append(Info.LastMs).Max();
        FirstMs ??= Info.LastMs;
        return true;
    }

    /// <summary>Encodes the segment, and checks that it decodes, because its rows are deleted next.</summary>
    /// <exception cref="InvalidDataException">It does not.</exception>
    public byte[] Encode()
    {
        var file = LogSegmentCodec.Encode(segment);
        return LogSegmentCodec.Decode(file).Equals(segment)
            ? file
            : throw new InvalidDataException($"the segment from entry {firstSequence} does not read back");
    }
}
