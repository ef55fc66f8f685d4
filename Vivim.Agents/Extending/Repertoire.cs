using Vivim.Actors.Parts;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Definitions;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Extending;

/// <summary>The behaviors of a node and their tools. It is filled while the node starts, and only read afterwards.</summary>
internal sealed class Repertoire
{
    private readonly Dictionary<string, AgentBehavior> behaviors = [];
    private readonly List<Func<AgentContext, IEnumerable<Tool>>> toolMakers = [];
    private readonly Dictionary<string, List<Func<AgentContext, IEnumerable<Tool>>>> loadedToolMakers = [];

    /// <summary>The extensions that another node may lack.</summary>
    private readonly List<ExtensionPlan> loaded = [];

    public IEnumerable<AgentCapability> Capabilities => behaviors.Values.SelectMany(behavior => behavior.Capabilities);

    public AgentBehavior? Find(string behavior) => behaviors.GetValueOrDefault(behavior);

    /// <summary>Creates the tools that act as an agent. An extension that it does not need cannot fail it.</summary>
    /// <param name="needed">From <see cref="ListNeeded"/>.</param>
    public IEnumerable<Tool> CreateTools(AgentContext agent, IEnumerable<string> needed) =>
        toolMakers.Concat(needed.SelectMany(name => loadedToolMakers[name])).SelectMany(create => create(agent));

    /// <summary>Adds a behavior that works with the node's own tables.</summary>
    public void Add(string name, AgentBehavior behavior, Func<AgentContext, IEnumerable<Tool>> createTools)
    {
        behaviors.Add(name, behavior);
        toolMakers.Add(createTools);
    }

    /// <summary>Adds an extension's behaviors and tools.</summary>
    /// <param name="toolNames">The tools of the whole node.</param>
    /// <exception cref="StartException">One of them is invalid.</exception>
    public void Add(ExtensionPlan plan, IExtensionNode node, IReadOnlyCollection<string> toolNames)
    {
        foreach (var agent in plan.Agents) behaviors.Add(agent.Name, plan.Blame(() => Check(agent.Create(node), toolNames)));
        var makers = plan.Tools.ConvertAll(Func<AgentContext, IEnumerable<Tool>> (tools) => agent => tools.Create(node, agent));
        if (plan.IsBuiltIn)
        {
            toolMakers.AddRange(makers);
            return;
        }

        foreach (var tools in plan.Tools) plan.Blame(() => Check(tools, node));
        loadedToolMakers.Add(plan.Name, makers);
        loaded.Add(plan);
    }

    /// <summary>Lists the extensions that a node must have to run an agent.</summary>
    public List<string> ListNeeded(AgentDefinition agent, AgentBehavior behavior)
    {
        var granted = behavior.Capabilities.SelectMany(capability => capability.Tools).Concat(agent.Tools).ToList();
        return loaded
            .FindAll(plan => plan.Agents.Exists(own => own.Name == agent.Behavior) || plan.ToolNames.Intersect(granted).Any())
            .ConvertAll(plan => plan.Name);
    }

    private static void Check(PlannedTools planned, IExtensionNode node)
    {
        var nobody = new AgentContext("", _ => throw ErrorReason.NotReady.Because());
        var tools = planned.Create(node, nobody).ToList();
        if (!tools.Select(tool => tool.Name).Order().SequenceEqual(planned.Names.Order()))
        {
            throw new ArgumentException($"it declares the tools {string.Join(", ", planned.Names)}, but creates others");
        }

        foreach (var tool in tools)
        {
            ToolJson.Compile(tool.Arguments);
            ToolJson.Compile(tool.Result);
        }
    }

    /// <summary>A task's input has the format of its behavior, so two behaviors cannot share a capability.</summary>
    private AgentBehavior Check(AgentBehavior behavior, IReadOnlyCollection<string> toolNames)
    {
        foreach (var capability in behavior.Capabilities)
        {
            if (Capabilities.Any(other => other.Name == capability.Name))
            {
                throw new ArgumentException($"another behavior has the capability {capability.Name}");
            }

            if (capability.Tools.Except(toolNames).FirstOrDefault() is { } unknown)
            {
                throw new ArgumentException($"its capability {capability.Name} lists the tool {unknown}, which the node lacks");
            }
        }

        return behavior;
    }
}
