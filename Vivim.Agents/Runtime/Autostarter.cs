using Microsoft.Extensions.Logging;
using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Runtime;

/// <summary>
/// Starts and stops agents by their setting <c>autostart</c>, unless an operator has ever done either.
///
/// A key for an agent brings an account for the log, and anchors on the chain. So an agent that needs no account gets its
/// key, and its start the entry in the log, only with its first task. A healthy node then adds nothing to the chain.
/// </summary>
internal sealed class Autostarter(AgentRuntime runtime)
{
    private const string Cause = "by its setting autostart";

    /// <summary>Brings every agent in line with its setting. Two nodes may do so at once.</summary>
    /// <param name="isPublic">Whether the node has a public URL.</param>
    public async Task Apply(bool isPublic, CancellationToken cancellation)
    {
        var records = (await runtime.Store.Read(tables => tables.Agents.List(), cancellation)).ToDictionary(one => one.Name);
        foreach (var agent in runtime.Registry.All)
        {
            var setting = agent.Definition.Autostart;
            var isWanted = setting == Autostart.On || (setting == Autostart.Public && isPublic);
            var record = records.GetValueOrDefault(agent.Name) ?? new();
            if (isWanted && IsUntouched(record)) await Start(agent, cancellation);
            else if (!isWanted && record.IsAutomatic) await runtime.Store.Write(tables => Stop(tables, agent.Name));
        }
    }

    /// <summary>Logs an automatic start before the agent's first decision.</summary>
    public async Task LogStart(string name, CancellationToken cancellation)
    {
        // A repair must not wait for a master key. The log is anchored once there is one.
        await TryCreateKey(name, cancellation);
        await runtime.Store.Write(tables =>
        {
            if (!tables.Agents.Get(name).IsStartUnlogged) return;
            tables.Agents.Update(name, record => record.IsStartUnlogged = false);
            AppendStart(tables, name);
        });
    }

    private static bool IsUntouched(Forms.V1.AgentRecord record) =>
        record is { Running: false, WasStopped: false, Owner.Length: 0 };

    private static void AppendStart(AgentTables tables, string name)
    {
        var identity = AgentKeys.FindDid(tables, name) is { } did ? $"as {did}, " : "";
        tables.Log.Append(new() { Kind = DecisionLogKind.AgentStarted, Agent = name, Detail = identity + Cause });
    }

    private static void Stop(AgentTables tables, string name)
    {
        var before = tables.Agents.Get(name);
        if (!before.IsAutomatic) return;
        if (!before.IsStartUnlogged)
        {
            tables.Log.Append(new() { Kind = DecisionLogKind.AgentStopped, Agent = name, Detail = Cause });
        }

        tables.Agents.Update(name, record => record.Running = false);
        tables.Agents.EndAutomatic(name);
    }

    private async Task Start(AgentProfile agent, CancellationToken cancellation)
    {
        var name = agent.Name;
        var isLoggedNow = agent.Behavior.ObservesWithAccount || agent.Definition.Autostart == Autostart.Public;
        if (isLoggedNow && !await TryCreateKey(name, cancellation)) return;
        await runtime.Store.Write(tables =>
        {
            if (!IsUntouched(tables.Agents.Get(name))) return;
            if (isLoggedNow) AppendStart(tables, name);
            tables.Agents.Update(name, record =>
            {
                record.Running = true;
                record.IsAutomatic = true;
                record.IsStartUnlogged = !isLoggedNow;
                if (isLoggedNow) record.Revision = tables.Log.Head.Sequence;
            });
        });
    }

    private async Task<bool> TryCreateKey(string name, CancellationToken cancellation)
    {
        try
        {
            await runtime.Keys.EnsureCreated(name, cancellation);
            return true;
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.MasterKeyUnusable)
        {
            runtime.Log.LogWarning("the agent {Agent} gets no key: {Cause}", name, e.Message);
            return false;
        }
    }
}
