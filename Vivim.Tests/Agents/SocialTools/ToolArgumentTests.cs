using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol.Errors;

namespace Vivim.Tests.Agents.SocialTools;

/// <summary>What agents, MCP clients and assistants may get wrong in a call, and what they may not.</summary>
public sealed class ToolArgumentTests
{
    private const string Schema = """
        {"type":"object","additionalProperties":false,"properties":{
          "text":{"type":"string"},"count":{"type":"integer"},"flag":{"type":"boolean"},"maybe":{"type":["string","null"]},
          "kind":{"type":"string","enum":["home"]},"list":{"type":"array","items":{"type":"number"}}}}
        """;

    private readonly AssistantTools assistant = new(chain: null!, social: null!);

    private readonly Toolbox toolbox = new(
        [new Tool("tool", "", JsonElement.Parse(Schema), (_, _, _) => Task.FromResult("{}"))],
        TimeProvider.System,
        NullLogger.Instance);

    [Theory]
    [InlineData(" ", "{}")]
    [InlineData("null", "{}")]
    [InlineData("[]", "{}")]
    [InlineData("\"{\\\"count\\\":1}\"", """{"count":1}""")]
    [InlineData("""{ "text": "\u0041" }""", """{ "text": "\u0041" }""")]
    [InlineData("""{"wait_for_previous":true,"text":"true"}""", """{"text":"true"}""")]
    [InlineData("""{"text":null,"other":null,"maybe":null}""", """{"maybe":null}""")]
    [InlineData("""{"text":"","kind":"","count":"","list":""}""", """{"text":""}""")]
    [InlineData("""{"count":"5","flag":"False","text":2024}""", """{"count":5,"flag":false,"text":"2024"}""")]
    [InlineData("""{"kind":" Home","list":"[\"1.5\"]"}""", """{"kind":"home","list":[1.5]}""")]
    [InlineData("""{"list":3}""", """{"list":[3]}""")]
    public void A_slip_with_a_clear_meaning_is_corrected(string given, string expected) =>
        Assert.Equal(expected, toolbox.ParseArguments("tool", given).GetRawText());

    [Theory]
    [InlineData("""{"public":false}""")]
    [InlineData("""{"recipients":[]}""")]
    [InlineData("""{"flag":"maybe"}""")]
    [InlineData("""{"count":"1.5"}""")]
    [InlineData("""{"list":[null]}""")]
    [InlineData("""{"list":"[\"\\ud800\"]"}""")]
    [InlineData("7")]
    public void Anything_else_is_refused(string given) =>
        Assert.Throws<CallRefusedException>(() => toolbox.ParseArguments("tool", given));

    [Theory]
    [InlineData("""{"text":"x","visibility":"friends"}""")]
    [InlineData("""{"text":"x","visibility":"public","circle":"Club"}""")]
    [InlineData("""{"text":"x","content":"y"}""")]
    public void The_node_drops_no_argument_of_a_post(string given)
    {
        var tool = new SocialTool(SharedActs.CreatePost, (_, _) => throw new NotSupportedException());

        Assert.Throws<CallRefusedException>(() => tool.ParseArguments(given));
    }

    [Theory]
    [InlineData("create_post", """{"content":"x","visibility":"public","reply_to":"1"}""", "use reply_to_post")]
    [InlineData("create_post", """{"content":"x","visibility":"public","circle":"Club"}""", "must be circle")]
    [InlineData("create_post", """{"text":"x"}""", "visibility")]
    [InlineData("reply_to_post", """{"content":"x","visibility":"friends"}""", "is public")]
    [InlineData("follow", """{"did":"Ben"}""", "search for people")]
    public void No_card_has_an_argument_that_a_device_would_ignore(string name, string given, string cause)
    {
        var tool = assistant.Acts.Single(act => act.Name == name);

        var refusal = Assert.Throws<CallRefusedException>(() => assistant.Repair(tool, given, 1_000));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_card_has_the_form_that_devices_read_and_an_approval_is_never_corrected()
    {
        const string Given = """{"text":"é","visibility":"Friends","circle":null,"reply_to":""}""";
        var tool = assistant.Acts.Single(act => act.Name == "create_post");

        Assert.Equal("""{"visibility":"friends","content":"é"}""", assistant.Repair(tool, Given, 1_000));
        Assert.Throws<CallRefusedException>(() => assistant.Validate(tool, Given, 1_000));
    }
}
