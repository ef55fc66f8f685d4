using Vivim.Actors.Stores;
using Vivim.Storage.Schemas;

namespace Vivim.Agents.Persistence;

/// <summary>The agents' tables, and where they lie on a lone node, in a cluster and in a backup.</summary>
internal static class AgentData
{
    public static readonly Schema Schema = new(
        new Migration(
            1,
            LogTable.Schema + DecisionTable.Schema + AgentTable.Schema + AgentKeyTable.Schema + AssignmentTable.Schema
                + AnchorTable.Schema + AgentRestoreTable.Schema),
        new Migration(2, GrantTable.Schema + RequestTable.Schema + TransactionTable.Schema),
        new Migration(3, TurnTable.Schema + TranscriptTable.Schema) { IsAdditive = true },

        // A program that does not know the segments would find a log with gaps.
        new Migration(4, SegmentTable.Schema + AnchorTable.SequenceIndex),
        new Migration(5, IncidentTable.Schema) { IsAdditive = true },
        new Migration(6, CursorTable.Schema + PrivateTable.Schema) { IsAdditive = true });

    public static readonly PartTables Tables = new(
        "agents",
        Schema,
        mainTable: "agent_log",
        [
            "agent_log", "agent_decision", "agent_state", "agent_stop", "agent_key", "agent_assignment", "agent_anchor",
            "agent_grant", "agent_request", "agent_transaction", "agent_turn", "agent_segment", "agent_segment_agent",
            "agent_baseline", "agent_incident", "agent_cursor",
        ])
    {
        Bound = "decision-log.keep",
        LastResort = "go on without the agents' identities, memory and log, and people's grants",
        ErasesDeleted = true,
    };
}
