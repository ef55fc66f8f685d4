using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Consensus;

/// <summary>Evidence that waits for a block: one per offender, since one is enough to jail.</summary>
internal sealed class EvidencePool
{
    private readonly SortedDictionary<PublicKey, Evidence> byOffender = [];

    // Gossip brings committed evidence back, and a validator has no state to tell it from new evidence.
    private readonly HashSet<PublicKey> punishedAndGone = [];

    public int Count => byOffender.Count;

    /// <summary>All of it, in the order of the offenders' keys.</summary>
    public IReadOnlyList<Evidence> All => [.. byOffender.Values];

    /// <summary>Whether nothing is held against this validator yet.</summary>
    public bool Lacks(PublicKey offender) => !byOffender.ContainsKey(offender);

    /// <summary>Whether evidence against a validator is still worth a block.</summary>
    public bool Pursues(PublicKey offender, ChainTip tip) =>
        tip.NextValidators.IndexOf(offender) >= 0 || (tip.Rules().PursuesFormerValidators && !punishedAndGone.Contains(offender));

    /// <summary>Keeps evidence that has been checked; false when something is held against the offender already.</summary>
    public bool Add(Evidence evidence) => byOffender.TryAdd(evidence.First.Validator, evidence);

    /// <summary>A block is final: drops what it contains, what has expired, and what is not pursued any more.</summary>
    public void OnTip(ChainTip tip, IReadOnlyList<Evidence> committed)
    {
        foreach (var evidence in committed) byOffender.Remove(evidence.First.Validator);
        punishedAndGone.UnionWith(committed.Select(evidence => evidence.First.Validator));
        punishedAndGone.RemoveWhere(offender => tip.NextValidators.IndexOf(offender) >= 0);
        foreach (var (offender, evidence) in byOffender.ToList())
        {
            var expired = evidence.First.Height < tip.System.GetOldestEvidence(tip.Height);
            if (expired || !Pursues(offender, tip)) byOffender.Remove(offender);
        }
    }
}
