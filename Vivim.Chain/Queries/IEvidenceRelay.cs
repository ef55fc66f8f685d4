using Vivim.Protocol.Consensus;

namespace Vivim.Chain.Queries;

/// <summary>Carries evidence between this cluster's validators, which keep it only in memory, and another part.</summary>
public interface IEvidenceRelay
{
    /// <summary>
    /// Reports the valid evidence that validators on this node come to hold. The handler must not block.
    /// </summary>
    void Subscribe(Action<Evidence> handler);

    /// <summary>
    /// Offers evidence to the cluster's validators, which check it and pass it on. It arrives at most once.
    /// </summary>
    void Offer(Evidence evidence);
}
