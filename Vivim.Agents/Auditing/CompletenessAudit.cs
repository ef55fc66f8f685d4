using Google.Protobuf;
using Vivim.Agents.Persistence;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>Checks that no entry was removed or changed: by numbers and hashes, and against the chain's anchors.</summary>
/// <param name="anchoredBeforeMs">Entries before this time should have an anchor.</param>
internal sealed class CompletenessAudit(long anchoredBeforeMs)
{
    private readonly Findings findings = new("completeness");
    private StoredEntry previous = new(0, []);
    private long lastOldSequence;
    private long lastAnchoredSequence;
    private ulong anchors;
    private bool hasIdentity;

    public long Entries { get; private set; }

    public long AnchoredEntries { get; private set; }

    public long LastSequence => previous.Sequence;

    /// <summary>Checks the next entry, and returns it unless it is unreadable.</summary>
    public DecisionLogEntry? Visit(StoredEntry stored)
    {
        var entry = TryParse(stored);
        if (stored.Sequence != previous.Sequence + 1)
            findings.Add($"entries {previous.Sequence + 1} to {stored.Sequence - 1} are missing");
        else if (entry?.Sequence != stored.Sequence)
            findings.Add($"entry {stored.Sequence} is damaged");
        else if (!entry.PreviousHash.Span.SequenceEqual(previous.Hash.ToArray()))
            findings.Add($"entry {previous.Sequence} was changed after entry {stored.Sequence} was written");

        // The log gets its identity with the first start of an agent.
        hasIdentity |= entry?.Kind == DecisionLogKind.AgentStarted;
        if (hasIdentity && entry?.AtMs < anchoredBeforeMs) lastOldSequence = stored.Sequence;
        previous = stored;
        Entries++;
        return entry;
    }

    /// <param name="onChain">What the log's identity has anchored with that transaction, if anything.</param>
    /// <param name="entries">The log's entries in the anchor's range.</param>
    public void VisitAnchor(LogAnchor anchor, AnchorRecord? onChain, List<StoredEntry> entries)
    {
        var range = $"entries {lastAnchoredSequence + 1} to {anchor.LastSequence}";
        if (onChain is null)
            findings.Add($"the chain has no anchor for {range}");
        else if (onChain.Count != entries.Count || onChain.Root != LogAnchorer.ComputeRoot(entries))
            findings.Add($"{range} do not match their anchor in block {onChain.Height}");
        else
            AnchoredEntries += entries.Count;

        lastAnchoredSequence = anchor.LastSequence;
        anchors++;
    }

    /// <param name="anchorsOnChain">The nonce of the log's identity.</param>
    public AuditCheck Finish(ulong anchorsOnChain)
    {
        if (anchors < anchorsOnChain)
            findings.Add($"the chain has {anchorsOnChain} anchors, and the log knows {anchors}: entries were lost");
        if (lastOldSequence > lastAnchoredSequence)
        {
            findings.Add(
                $"entries {lastAnchoredSequence + 1} to {lastOldSequence} are overdue for an anchor; the node's log says why");
        }

        return findings.ToCheck($"entries: {Entries}, anchored: {AnchoredEntries}, anchors: {anchors}");
    }

    private static DecisionLogEntry? TryParse(StoredEntry stored)
    {
        try
        {
            return DecisionLogEntry.Parser.ParseFrom(stored.Bytes);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
