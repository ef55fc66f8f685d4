using System.Collections.Frozen;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Callers;

/// <summary>What an admitted browser key may call. All other administration needs an operator's own key.</summary>
internal static class AdmittedMethods
{
    /// <summary>The right that each method needs.</summary>
    public static readonly FrozenDictionary<string, OperatorRight> Rights = new Dictionary<string, OperatorRight>
    {
        ["/vivim.v1.Cluster/Show"] = OperatorRight.View,
        ["/vivim.v1.Cluster/Status"] = OperatorRight.View,
        ["/vivim.v1.Cluster/Leader"] = OperatorRight.View,
        ["/vivim.v1.Cluster/ListNodes"] = OperatorRight.View,
        ["/vivim.v1.Cluster/ListRisks"] = OperatorRight.View,
        ["/vivim.v1.Cluster/ShowStorage"] = OperatorRight.View,
        ["/vivim.v1.Peers/ListPeers"] = OperatorRight.View,
        ["/vivim.v1.Peers/ShowPeer"] = OperatorRight.View,
        ["/vivim.v1.Supervision/Watch"] = OperatorRight.View,
        ["/vivim.v1.Supervision/ActorHierarchy"] = OperatorRight.View,
        ["/vivim.v1.Supervision/RegionStats"] = OperatorRight.View,
        ["/vivim.v1.Keys/ListApiKeys"] = OperatorRight.View,
        ["/vivim.v1.Keys/GetCostReport"] = OperatorRight.View,
        ["/vivim.v1.Workers/List"] = OperatorRight.View,
        ["/vivim.v1.Workers/Show"] = OperatorRight.View,
        ["/vivim.v1.Workers/Restart"] = OperatorRight.RestartWorkers,
        ["/vivim.v1.Agents/ListAgents"] = OperatorRight.View,
        ["/vivim.v1.Agents/GetAgent"] = OperatorRight.View,
        ["/vivim.v1.Agents/ListDecisions"] = OperatorRight.View,
        ["/vivim.v1.Agents/GetDecision"] = OperatorRight.View,
        ["/vivim.v1.Agents/ApproveDecision"] = OperatorRight.OverseeAgents,
        ["/vivim.v1.Agents/DenyDecision"] = OperatorRight.OverseeAgents,
        ["/vivim.v1.Agents/StopAllAgents"] = OperatorRight.OverseeAgents,
        ["/vivim.v1.Agents/ResumeAgents"] = OperatorRight.OverseeAgents,
        ["/vivim.v1.Moderation/AddTakedown"] = OperatorRight.Moderate,
        ["/vivim.v1.Moderation/LiftTakedown"] = OperatorRight.Moderate,
        ["/vivim.v1.Moderation/ListTakedowns"] = OperatorRight.Moderate,
        ["/vivim.v1.Moderation/ListQueue"] = OperatorRight.Moderate,
        ["/vivim.v1.Moderation/DismissReports"] = OperatorRight.Moderate,
        ["/vivim.v1.Moderation/RejectAppeal"] = OperatorRight.Moderate,
        ["/vivim.v1.Moderation/DecideProposal"] = OperatorRight.Moderate,
        ["/vivim.v1.Moderation/ReadEvidence"] = OperatorRight.Moderate,
    }.ToFrozenDictionary();
}
