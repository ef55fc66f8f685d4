using Vivim.Agents.Decisions;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>Stops the agents that a restore brings back: they may have acted, or been stopped, since the backup.</summary>
internal static class RestoredAgents
{
    private const string Reason = "the agents were restored from a backup, and do not know what they have done since; "
        + "repeat your later stops, definitions and feedback";

    private static readonly string[] SelfStarting = ["network-health", "moderation"];

    /// <summary>Stops the agents once in a restored folder. Call it before the agents' region starts.</summary>
    public static void StopOnce(SqlDatabase database, string restoreId, bool isFounder, TimeProvider clock)
    {
        // A copied file or a dump may be stale too. The database of a running cluster is not.
        database.Transact(sql =>
        {
            database.Exclude(sql, AgentStore.LockName);
            var tables = new AgentTables(sql, clock);
            if (tables.Restores.TryAdd(restoreId) && isFounder) Stop(tables);
        });
    }

    /// <summary>
    /// Detects a restored dump by the chain: each anchor is stored before it is sent, so none can be unknown.
    /// </summary>
    public static void StopIfBehind(AgentTables tables, ulong anchorsOnChain)
    {
        var known = tables.Anchors.FindLast() is { } last ? last.Nonce + 1 : 0;
        if (known < anchorsOnChain && tables.Restores.TryAdd($"anchor/{anchorsOnChain}")) Stop(tables);
    }

    /// <summary>Stops the agents, and revokes all grants.</summary>
    public static void Stop(AgentTables tables)
    {
        if (tables.Log.Head.Sequence > 0) tables.Log.Append(new() { Kind = DecisionLogKind.Restored });

        // The stop silences people's assistants too. That is needless if only the built-in agents have run, and by themselves:
        // they repeat nothing harmful, and the node needs its health agent most now.
        var running = tables.Agents.List().FindAll(agent => agent.Running);
        var exempt = running.Where(agent => agent.IsAutomatic).Select(agent => agent.Name).Intersect(SelfStarting).ToList();
        var hasAccounts = tables.Keys.List().Any(key => key.Name.StartsWith(AgentKeyTable.ExtensionPrefix, StringComparison.Ordinal));
        if (running.Count > exempt.Count || hasAccounts || tables.Log.HasAgentsBeside(exempt)) StopAgents(tables);

        // A grant may have been revoked since.
        while (tables.Grants.ListLive(endsByMs: long.MaxValue) is [_, ..] grants)
        {
            grants.ForEach(grant => tables.Grants.End(grant, GrantState.Revoked, by: "", "restored from a backup"));
        }
    }

    private static void StopAgents(AgentTables tables)
    {
        if (!tables.Agents.ReadStop().Stopped) tables.Agents.SetStop(isStopped: true, by: "", Reason);

        DecisionState[] open =
            [DecisionState.Voting, DecisionState.AwaitingApproval, DecisionState.Scheduled, DecisionState.Started];
        foreach (var decision in open.SelectMany(tables.Decisions.ListInState))
        {
            decision.MoveTo(DecisionState.InDoubt, "restored from a backup: the act may have happened since");
            tables.Decisions.Save(decision);
        }

        foreach (var assignment in tables.Assignments.ListLeased())
        {
            assignment.State = AssignmentState.Abandoned;
            tables.Assignments.Update(assignment);
        }
    }
}
