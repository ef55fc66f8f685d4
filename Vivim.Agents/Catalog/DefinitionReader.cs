using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Extending;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Health;
using Vivim.Agents.Memory;
using Vivim.Agents.Moderation;
using Vivim.Agents.SocialTools;

namespace Vivim.Agents.Catalog;

/// <summary>
/// Reads definitions by one set of rules, whether a node's settings or the cluster's database give them.
/// Each method throws <see cref="SettingsException"/>. Thread-safe.
/// </summary>
internal sealed class DefinitionReader(SettingsReader settings, IReadOnlyList<ExtensionPlan> extensions)
{
    private const string StoredSource = "the agent's definition";

    /// <summary>The agent of hocon/vivim.conf that has no behavior of its name.</summary>
    private const string Sampler = "sampler";

    private static readonly string[] Behaviors =
    [
        CustomBehavior.BehaviorName,
        NetworkHealthBehavior.BehaviorName,
        ModerationBehavior.BehaviorName,
    ];

    /// <summary>The node's own tools that an operator can grant. Settings are checked before any tool exists.</summary>
    private static readonly string[] BuiltInTools =
    [
        "chain_status", "current_time",
        .. NetworkHealthBehavior.ToolNames,
        .. ModerationTools.Names,
        .. SocialToolNames.All,
        .. AgentNotes.ToolNames,
    ];

    /// <summary>Settings that grant no tool can be checked where the programs are absent.</summary>
    private readonly Lazy<string[]> tools = new(() =>
    [
        .. ProgramTool.Read(AiSettings.From(settings).Tools).Keys
            .Except([DecisionCore.BeginTask])
            .Union(BuiltInTools)
            .Union(extensions.SelectMany(extension => extension.ToolNames))
            .Order(StringComparer.Ordinal),
    ]);

    private readonly string[] behaviors =
        [.. Behaviors, .. extensions.SelectMany(extension => extension.Agents).Select(agent => agent.Name)];

    /// <summary>The agents of the node's settings, in order.</summary>
    public IReadOnlyList<string> Configured { get; } = [.. settings.ListSections(AgentSection.Section)];

    /// <summary>Reads the programs now, because one that is added later is no tool before the next start.</summary>
    /// <returns>The names of the node's tools.</returns>
    /// <exception cref="Actors.Parts.StartException">An extension has a name that is taken.</exception>
    public IReadOnlyCollection<string> LoadTools()
    {
        var programs = ProgramTool.Read(AiSettings.From(settings).Tools).Keys;
        NameClash.Refuse(extensions, "agent", [.. Behaviors, Sampler], plan => plan.Agents.Select(agent => agent.Name));
        NameClash.Refuse(extensions, "tool", [.. BuiltInTools, .. programs, DecisionCore.BeginTask], plan => plan.ToolNames);
        return tools.Value;
    }

    /// <summary>Opens an agent's section, in which stored settings go before the node's.</summary>
    public AgentSection Open(string name, IEnumerable<KeyValuePair<string, string>> stored)
    {
        AgentSection.ValidateName(name);
        return new AgentSection(settings.Overlay(AgentSection.Section, name, stored, StoredSource), name);
    }

    public AgentDefinition Read(AgentSection section) => section.Read(behaviors, () => tools.Value);

    /// <summary>Reads the valid ones among the stored definitions. It throws nothing.</summary>
    public List<AgentDefinition> ReadStored(IEnumerable<AgentRecord> records)
    {
        List<AgentDefinition> valid = [];
        foreach (var record in records.Where(record => record.Definition is not null))
        {
            try
            {
                valid.Add(Read(Open(record.Name, record.Definition.Settings)));
            }
            catch (SettingsException)
            {
                // DefinitionWatch reports it.
            }
        }

        return valid;
    }
}
