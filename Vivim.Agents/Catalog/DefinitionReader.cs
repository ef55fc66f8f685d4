using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Health;
using Vivim.Agents.Memory;
using Vivim.Agents.Moderation;
using Vivim.Agents.Reputation;
using Vivim.Agents.SocialTools;

namespace Vivim.Agents.Catalog;

/// <summary>
/// Reads definitions by one set of rules, whether a node's settings or the cluster's database give them.
/// Each method throws <see cref="SettingsException"/>. Thread-safe.
/// </summary>
internal sealed class DefinitionReader(SettingsReader settings)
{
    private const string StoredSource = "the agent's definition";

    private static readonly string[] Behaviors =
    [
        CustomBehavior.BehaviorName,
        NetworkHealthBehavior.BehaviorName,
        ModerationBehavior.BehaviorName,
        ReputationBehavior.BehaviorName,
    ];

    /// <summary>The node's own tools that an operator can grant. Settings are checked before any tool exists.</summary>
    private static readonly string[] BuiltInTools =
    [
        "chain_status", "current_time",
        .. NetworkHealthBehavior.ToolNames,
        .. ModerationTools.Names,
        .. ReputationTools.Names,
        .. SocialToolNames.All,
        .. AgentNotes.ToolNames,
    ];

    /// <summary>Settings that grant no tool can be checked where the programs are absent.</summary>
    private readonly Lazy<string[]> tools = new(() =>
    [
        .. ProgramTool.Read(AiSettings.From(settings).Tools).Keys
            .Except([DecisionCore.BeginTask])
            .Union(BuiltInTools)
            .Order(StringComparer.Ordinal),
    ]);

    /// <summary>The agents of the node's settings, in order.</summary>
    public IReadOnlyList<string> Configured { get; } = [.. settings.ListSections(AgentSection.Section)];

    /// <summary>Reads the programs now, because one that is added later is no tool before the next start.</summary>
    public void LoadTools() => _ = tools.Value;

    /// <summary>Opens an agent's section, in which stored settings go before the node's.</summary>
    public AgentSection Open(string name, IEnumerable<KeyValuePair<string, string>> stored)
    {
        AgentSection.ValidateName(name);
        return new AgentSection(settings.Overlay(AgentSection.Section, name, stored, StoredSource), name);
    }

    public AgentDefinition Read(AgentSection section) => section.Read(Behaviors, () => tools.Value);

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
