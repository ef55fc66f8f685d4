using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Protocol;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>Checks that no entry was removed or changed: by numbers and hashes, and against the chain's anchors.</summary>
/// <param name="anchoredBeforeMs">Entries before this time should have an anchor.</param>
/// <param name="baselineHash">The hash of the baseline's stored bytes, which a later entry must name.</param>
internal sealed class CompletenessAudit(long anchoredBeforeMs, LogBaseline baseline, Hash256 baselineHash)
{
    private readonly Findings findings = new("completeness");
    private byte[] previousHash = baseline.LastSequence > 0 ? baseline.LastHash.ToByteArray() : Hash256.Of([]).ToArray();
    private long lastOldSequence;
    private long lastAnchoredSequence = baseline.LastSequence;
    private ulong anchors;
    private bool hasIdentity = baseline.LastSequence > 0;
    private bool isDeletionLogged = baseline.LastSequence == 0;

    public long Entries { get; private set; }

    public long AnchoredEntries { get; private set; }

    public long LastSequence { get; private set; } = baseline.LastSequence;

    /// <summary>Checks the next entry, and returns it unless it is unreadable.</summary>
    public DecisionLogEntry? Visit(StoredEntry stored)
    {
        var entry = stored.TryParse();
        if (stored.Sequence != LastSequence + 1)
            findings.Add($"entries {LastSequence + 1} to {stored.Sequence - 1} are missing");
        else if (entry?.Sequence != stored.Sequence)
            findings.Add($"entry {stored.Sequence} is damaged");
        else if (previousHash.Length > 0 && !entry.PreviousHash.Span.SequenceEqual(previousHash))
            findings.Add($"entry {LastSequence} was changed after entry {stored.Sequence} was written");

        // The log gets its identity with the first start of an agent.
        hasIdentity |= entry?.Kind == DecisionLogKind.AgentStarted;
        if (hasIdentity && entry?.AtMs < anchoredBeforeMs) lastOldSequence = stored.Sequence;
        isDeletionLogged |= entry?.Kind == DecisionLogKind.SegmentDeleted
            && entry.Detail.EndsWith($"{baselineHash}", StringComparison.Ordinal);
        previousHash = stored.Hash.ToArray();
        LastSequence = stored.Sequence;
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
        if (!isDeletionLogged) findings.Add($"entries 1 to {baseline.LastSequence} are gone, and no entry records that");
        var known = baseline.NextNonce + anchors;
        if (known < anchorsOnChain)
            findings.Add($"the chain has {anchorsOnChain} anchors, and the log knows {known}: entries were lost");
        if (lastOldSequence > lastAnchoredSequence)
        {
            findings.Add(
                $"entries {lastAnchoredSequence + 1} to {lastOldSequence} are overdue for an anchor; the node's log says why");
        }

        return findings.ToCheck($"entries: {Entries}, anchored: {AnchoredEntries}, anchors: {anchors}");
    }
}
