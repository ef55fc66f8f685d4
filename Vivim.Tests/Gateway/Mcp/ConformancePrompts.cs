using System.ComponentModel;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;
using static Vivim.Tests.Gateway.Mcp.ConformanceContent;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>The prompts that the conformance runner gets.</summary>
internal static class ConformancePrompts
{
    [McpServerPrompt(Name = "test_simple_prompt"), Description("Fixed text.")]
    public static string GetText() => "This is a simple prompt for testing.";

    [McpServerPrompt(Name = "test_prompt_with_arguments"), Description("Echoes its two arguments.")]
    public static string EchoArguments(string arg1, string arg2) =>
        $"Prompt with arguments: arg1='{arg1}', arg2='{arg2}'";

    [McpServerPrompt(Name = "test_prompt_with_embedded_resource"), Description("Embeds text under the given URI.")]
    public static PromptMessage[] EmbedResource(string resourceUri) => CreateMessages(
        Embed(resourceUri, "text/plain", "Embedded resource content for testing."),
        CreateText("Please process the embedded resource above."));

    [McpServerPrompt(Name = "test_prompt_with_image"), Description("An image and text.")]
    public static PromptMessage[] GetImage() =>
        CreateMessages(CreateImage(), CreateText("Please analyze the image above."));

    [McpServerPrompt(Name = "test_input_required_result_prompt"), Description("Asks for its context first.")]
    public static string AskForContext(RequestContext<GetPromptRequestParams> call) =>
        $"Context: {ConformanceInputs.RequireText(call.Params, "user_context", "context")}";

    private static PromptMessage[] CreateMessages(params ContentBlock[] blocks) =>
        [.. blocks.Select(block => new PromptMessage { Role = Role.User, Content = block })];
}
