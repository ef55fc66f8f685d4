using Vivim.Storage.Backups;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>The agents' tables, and where they lie on a lone node, in a cluster and in a backup.</summary>
internal static class AgentData
{
    public static readonly Schema Schema = new(
        new Migration(
            1,
            LogTable.Schema + DecisionTable.Schema + AgentTable.Schema + AgentKeyTable.Schema + AssignmentTable.Schema
                + AnchorTable.Schema + AgentRestoreTable.Schema),
        new Migration(2, GrantTable.Schema + RequestTable.Schema + TransactionTable.Schema));

    public static readonly SharedSchema SharedSchema = new("agent_log", Schema);

    public static readonly TableExport Export = new(
        "agents",
        Schema,
        [
            "agent_log", "agent_decision", "agent_state", "agent_stop", "agent_key", "agent_assignment", "agent_anchor",
            "agent_grant", "agent_request", "agent_transaction",
        ]);

    public static readonly DatabaseFile File = new("agents.db", Schema)
    {
        Remedy = $"remove it with its -wal and -shm files; then copy {Export.File.Name} from a backup into the data "
            + "folder, or go on without the agents' identities, memory and log, and people's grants",
    };
}

/// <summary>A connection to a lone node's file <c>agents.db</c>.</summary>
internal sealed class AgentFile : FileDatabase
{
    /// <summary>
    /// Opens or creates the file. A deleted row is overwritten, so that a draft or a revoked key is gone.
    /// </summary>
    public AgentFile(string path)
        : base(path, AgentData.Schema) => Execute("PRAGMA secure_delete = ON");
}
