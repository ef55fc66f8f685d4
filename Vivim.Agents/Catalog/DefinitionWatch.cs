using Microsoft.Extensions.Logging;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;

namespace Vivim.Agents.Catalog;

/// <summary>Keeps this node's registry and budgets in line with the cluster's stored definitions. Thread-safe.</summary>
internal sealed class DefinitionWatch(
    AgentRuntime runtime, DefinitionReader reader, AgentFactory factory, DailyBudgets budgets)
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, long> revisions = [];
    private Toolbox? sharedTools;

    /// <summary>Loads the agents of the node's settings, and then the stored definitions.</summary>
    /// <exception cref="SettingsException">The node's settings are invalid.</exception>
    public Task Load(CancellationToken cancellation)
    {
        foreach (var name in reader.Configured) Put(Create(new AgentRecord { Name = name }));
        return Refresh(cancellation);
    }

    /// <summary>Applies the definitions and the servers' tools that have changed, at whichever node.</summary>
    public async Task Refresh(CancellationToken cancellation)
    {
        var records = await runtime.Store.Read(tables => tables.Agents.List(), cancellation);
        lock (gate)
        {
            RenewTools();
            foreach (var record in records.Where(record => record.Revision > revisions.GetValueOrDefault(record.Name)))
            {
                Apply(record);
                revisions[record.Name] = record.Revision;
            }
        }
    }

    /// <summary>Whether the node's settings define an agent.</summary>
    public bool IsConfigured(string name) => reader.Configured.Contains(name);

    /// <summary>Creates the agent that a record and the node's settings define together.</summary>
    /// <exception cref="SettingsException">The definition is invalid.</exception>
    public AgentProfile Create(AgentRecord record)
    {
        var section = reader.Open(record.Name, record.Definition?.Settings ?? []);
        var definition = reader.Read(section) with { Revision = record.Revision };
        var isRestrained = record.IsAutomatic && definition.Autostart != Autostart.On;
        return factory.Create(isRestrained ? definition.Restrain() : definition, section);
    }

    private void RenewTools()
    {
        if (sharedTools == factory.SharedTools) return;
        sharedTools = factory.SharedTools;
        foreach (var agent in runtime.Registry.All.Where(agent => agent.Definition.Tools.Any(ServerToolName.IsValid)))
        {
            runtime.Registry.Put(factory.Equip(agent.Definition, agent.Behavior, agent.Context));
        }
    }

    private void Apply(AgentRecord record)
    {
        if (record.Definition is null && !IsConfigured(record.Name))
        {
            Remove(record.Name);
            return;
        }

        try
        {
            Put(Create(record));
        }
        catch (SettingsException e)
        {
            // The node's own settings are no fallback, because they may allow the agent more.
            runtime.Log.LogError("the agent {Agent} cannot run on this node: {Cause}", record.Name, e.Message);
            Remove(record.Name, $"{record.Name} cannot run on {runtime.NodeName}: {e.Message}");
        }
    }

    private void Put(AgentProfile agent)
    {
        var order = Reasoner.CreateOrder(agent);
        if (agent.Definition.Model == AgentDefinition.Rules) budgets.Withdraw(order.VirtualKey);
        else budgets.Declare(new DailyBudget(order.Caller, agent.Definition.DailyBudgetMicros, order));
        runtime.Registry.Put(agent);
    }

    private void Remove(string name, string? fault = null)
    {
        runtime.Registry.Remove(name, fault);
        budgets.Withdraw(DailyBudgets.AgentPrefix + name);
    }
}
