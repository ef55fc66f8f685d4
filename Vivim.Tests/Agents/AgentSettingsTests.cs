using Vivim.Actors.Settings;
using Vivim.Agents;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Agents;

public sealed class AgentSettingsTests : IDisposable
{
    private readonly NodeFiles files = new();

    public void Dispose() => files.Dispose();

    [Fact]
    public void A_new_section_defines_an_agent_that_inherits_the_rest()
    {
        var reader = Read(
            "agents.night-watch { tools = [lift_ban, \"list_rings\"], critical-tools = [], budget = 0.25, interval = 1.5h }", "assisted");

        var agent = AutonomySettings.From(reader).Agents[2];

        Assert.Equal(["lift_ban", "list_rings"], agent.Tools);
        Assert.Empty(agent.CriticalTools);
        Assert.Equal(250_000, agent.DailyBudgetMicros);
        Assert.Equal(TimeSpan.FromMinutes(90), agent.Interval);
        Assert.Equal(AutonomyLevel.Assisted, agent.Level);
        Assert.Equal(1u, agent.Weight);
    }

    [Theory]
    [InlineData("agents.x.levle = manual", "levle is unknown; allowed here: .*level")]
    [InlineData("agents.x.level = boss", "allowed: manual, advisory")]
    [InlineData("agents.x.budget = -1", "US dollars a day")]
    [InlineData("agents.x.interval = 5", "a duration")]
    [InlineData("agents.x.model = \"a b\"", "auto, rules, or")]
    [InlineData("agents.x.tools = [nope]", "allowed: chain_status")]
    [InlineData("agents.x = on", "agents.x is unknown")]
    [InlineData("agents.7up.level = manual", "name is a letter")]
    public void A_wrong_definition_names_its_fault(string settings, string fault) =>
        Assert.Matches(
            fault, Assert.Throws<SettingsException>(() => new AutonomyPart().CheckSettings(Read(settings))).Message);

    private SettingsReader Read(string settings, string? levelVariable = null)
    {
        Dictionary<string, string> variables = levelVariable is null
            ? []
            : new() { ["VIVIM_AGENTS_NIGHT_WATCH_LEVEL"] = levelVariable };
        return new SettingsReader(
            TestSettings.ReferenceFile, files.Settings(settings), variables, TestSettings.NoVariables);
    }
}
