using Vivim.Actors.Settings;
using Vivim.Agents.Archive;
using Vivim.Agents.Catalog;
using Vivim.Agents.Definitions;
using Vivim.Agents.Extending;

namespace Vivim.Agents.Wiring;

/// <summary>The sections <c>agents</c> and <c>decision-log</c> of a node's settings.</summary>
internal sealed record AgentsSettings(
    List<AgentDefinition> Agents, DefinitionReader Definitions, TimeSpan AnchorInterval, ArchiveSettings Archive)
{
    /// <exception cref="SettingsException">A setting is invalid.</exception>
    public static AgentsSettings From(SettingsReader settings, IReadOnlyList<ExtensionPlan> extensions)
    {
        var reader = new DefinitionReader(settings, extensions);
        return new AgentsSettings(
            [.. reader.Configured.Select(name => reader.Read(reader.Open(name, stored: [])))],
            reader,
            settings.Duration("decision-log.anchor-interval", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)),
            ArchiveSettings.From(settings));
    }
}
