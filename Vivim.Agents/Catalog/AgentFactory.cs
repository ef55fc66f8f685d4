using Microsoft.Extensions.Logging;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Definitions;
using Vivim.Agents.Events;
using Vivim.Agents.Extending;
using Vivim.Agents.Memory;
using Vivim.Agents.Presence;
using Vivim.Agents.Runtime;
using Vivim.Extensions;

namespace Vivim.Agents.Catalog;

/// <summary>Joins definitions with the node's behaviors and tools.</summary>
/// <param name="shared">The tools that do not depend on the agent: the node's own, programs, and those of servers.</param>
internal sealed class AgentFactory(
    Repertoire repertoire,
    ToolShelf shared,
    AgentSocialTools social,
    AgentNotes notes,
    EventAccess events,
    AgentKeys keys,
    TimeProvider clock,
    ILogger log)
{
    /// <summary>Becomes another instance whenever a server's tool comes, changes or goes.</summary>
    public Toolbox SharedTools => shared.Current;

    /// <exception cref="SettingsException">The definition names a capability that is taken.</exception>
    public AgentProfile Create(AgentDefinition definition, AgentSection section)
    {
        var context = new AgentContext(definition.Name, cancellation => keys.Open(definition.Name, cancellation));
        var behavior = repertoire.Find(definition.Behavior)
            ?? (definition.WakesOn.IsEmpty
                ? new CustomBehavior(definition)
                : new EventBehavior(new EventScope(definition, context, events)));
        var agent = Equip(definition, behavior, context);

        // A task's input has the format of its behavior, so two behaviors cannot share a capability.
        var builtIn = repertoire.Capabilities.Select(capability => capability.Name);
        if (behavior is CustomBehavior && builtIn.FirstOrDefault(name => agent.FindCapability(name) is not null) is { } taken)
            throw section.Reject("capabilities", $"names other than {taken}, which a built-in behavior has");
        return agent;
    }

    /// <summary>Creates an agent with the tools that the node has now.</summary>
    public AgentProfile Equip(AgentDefinition definition, AgentBehavior behavior, AgentContext context)
    {
        var extensions = repertoire.ListNeeded(definition, behavior);

        // In this mode, a failure of an extension's factory is not kept.
        var tools = new Lazy<Toolbox>(
            () => new Toolbox(CreateTools(definition, context, extensions, SharedTools), clock, log),
            LazyThreadSafetyMode.PublicationOnly);
        return new AgentProfile(definition, behavior, context, tools) { Extensions = extensions };
    }

    /// <summary>A program takes the place of no tool with the same name, except a note's, which came later.</summary>
    private IEnumerable<Tool> CreateTools(
        AgentDefinition definition, AgentContext context, List<string> extensions, Toolbox common) => repertoire
        .CreateTools(context, extensions)
        .Concat(social.Bind(definition, context))
        .Concat(common.Names.Select(common.Require))
        .Concat(notes.CreateTools(definition.Name))
        .DistinctBy(tool => tool.Name);
}
