using Vivim.Actors.Settings;
using Vivim.Agents;
using Vivim.Agents.Catalog;
using Vivim.Agents.Wiring;
using Vivim.Gateway;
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

        var agent = AgentsSettings.From(reader, Wing.BuiltInExtensions).Agents[2];

        Assert.Equal(["lift_ban", "list_rings"], agent.Tools);
        Assert.Empty(agent.CriticalTools);
        Assert.Equal(250_000, agent.DailyBudgetMicros);
        Assert.Equal(TimeSpan.FromMinutes(90), agent.Interval);
        Assert.Equal(AutonomyLevel.Assisted, agent.Level);
        Assert.Equal(1u, agent.Weight);
    }

    [Fact]
    public void A_cron_expression_keeps_its_commas_and_a_servers_tool_need_not_exist_yet()
    {
        var reader = Read("agents.night-watch { wakes-on = \"cron 0,30 9 * * 1,3, message, tag:help\", tools = shop__get_price }");

        var agent = AgentsSettings.From(reader, Wing.BuiltInExtensions).Agents[2];

        Assert.Equal(["cron 0,30 9 * * 1,3", "message", "tag:help"], agent.WakesOn.Names);
        Assert.Equal(["shop__get_price"], agent.Tools);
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
    [InlineData("agents.x.wakes-on = [mention, rain]", "allowed: reply, quote, mention")]
    [InlineData("agents.x.wakes-on = \"tag:two words\"", "tag: and one word")]
    [InlineData("agents.x.wakes-on = \"every day\"", "'every day' is no schedule")]
    [InlineData("agents.x.wakes-on = \"cron 0 9 * *\"", "no cron expression")]
    [InlineData("agents.moderation.wakes-on = mention", "unless the behavior is custom")]
    [InlineData("agents.x.display-name = \"a\\nb\"", "one line of at most 64")]
    public void A_wrong_definition_names_its_fault(string settings, string fault) =>
        Assert.Matches(
            fault, Assert.Throws<SettingsException>(() => new AgentsPart(Wing.BuiltInExtensions).CheckSettings(Read(settings))).Message);

    [Fact]
    public void A_stored_setting_goes_before_the_file_and_the_variables_and_leaves_the_rest()
    {
        var definitions = new DefinitionReader(Read("agents.night-watch { weight = 7, budget = 3 }", "assisted"), Wing.BuiltInExtensions);

        var agent = definitions.Read(
            definitions.Open("night-watch", [new("level", "manual"), new("budget", "2"), new("instructions", "~/x")]));

        Assert.Equal(AutonomyLevel.Manual, agent.Level);
        Assert.Equal(2_000_000, agent.DailyBudgetMicros);
        Assert.Equal("~/x", agent.Instructions);
        Assert.Equal(7u, agent.Weight);
        Assert.Equal(AutonomyLevel.Assisted, definitions.Read(definitions.Open("night-watch", [])).Level);
    }

    [Theory]
    [InlineData("x", "levle", "manual", "levle is no setting; allowed: about, .*level")]
    [InlineData("x", "level", "boss", "definition: vivim.agents.x.level = \"boss\" is not possible")]
    [InlineData("x", "tools", "begin_task", "allowed: chain_status")]
    [InlineData("defaults", "level", "manual", "name is a letter")]
    [InlineData("a.b", "level", "manual", "name is a letter")]
    public void A_wrong_stored_definition_names_its_fault(string name, string setting, string value, string fault)
    {
        var definitions = new DefinitionReader(Read(""), Wing.BuiltInExtensions);

        var refusal =
            Assert.Throws<SettingsException>(() => definitions.Read(definitions.Open(name, [new(setting, value)])));

        Assert.Matches(fault, refusal.Message);
    }

    private SettingsReader Read(string settings, string? levelVariable = null)
    {
        Dictionary<string, string> variables = levelVariable is null
            ? []
            : new() { ["VIVIM_AGENTS_NIGHT_WATCH_LEVEL"] = levelVariable };
        return new SettingsReader(
            TestSettings.ReferenceFile, files.Settings(settings), variables, TestSettings.NoVariables);
    }
}
