using Microsoft.Extensions.Logging;
using Vivim.Actors.Settings;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Definitions;
using Vivim.Agents.SocialTools;
using Vivim.Ai.Tools;

namespace Vivim.Agents.Runtime;

/// <summary>Joins definitions with the node's behaviors and tools.</summary>
/// <param name="shared">The tools that do not depend on the agent: the node's own, and the operator's programs.</param>
internal sealed class AgentFactory(
    IReadOnlyList<AgentBehavior> behaviors, Toolbox shared, SocialToolRegistry social, AgentKeys keys, TimeProvider clock,
    ILogger log)
{
    /// <exception cref="SettingsException">The definition names a capability that is taken.</exception>
    public AgentProfile Create(AgentDefinition definition, AgentSection section)
    {
        var context = new AgentContext(definition.Name, cancellation => keys.Open(definition.Name, cancellation));
        var behavior = behaviors.FirstOrDefault(one => one.Name == definition.Behavior) ?? new CustomBehavior(definition);
        var agent = new AgentProfile(
            definition, behavior, context, new(() => new Toolbox(CreateTools(context), clock, log)));

        // A task's input has the format of its behavior, so two behaviors cannot share a capability.
        var builtIn = behaviors.SelectMany(one => one.Capabilities).Select(capability => capability.Name);
        if (behavior is CustomBehavior && builtIn.FirstOrDefault(name => agent.FindCapability(name) is not null) is { } taken)
            throw section.Reject("capabilities", $"names other than {taken}, which a built-in behavior has");
        return agent;
    }

    /// <summary>A program never takes the place of a behavior's tool with the same name.</summary>
    private IEnumerable<Tool> CreateTools(AgentContext context) => behaviors
        .SelectMany(behavior => behavior.CreateTools(context))
        .Concat(social.Bind(context))
        .Concat(shared.Names.Select(shared.Require))
        .DistinctBy(tool => tool.Name);
}
