using System.Reflection;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>
/// What the scored scenarios of the MCP conformance runner ask for by name, in revisions 2025-11-25 and 2026-07-28.
/// The runner's lists also want a description on every tool, prompt and resource.
/// </summary>
internal static class ConformanceFixtures
{
    private static readonly McpServerTool[] Tools =
    [
        .. FindMethods<McpServerToolAttribute>(typeof(ConformanceTools), typeof(ConformanceSessionTools),
            typeof(ConformanceInputTools)).Select(method => McpServerTool.Create(method)),
    ];

    private static readonly McpServerPrompt[] Prompts =
    [
        .. FindMethods<McpServerPromptAttribute>(typeof(ConformancePrompts))
            .Select(method => McpServerPrompt.Create(method)),
    ];

    private static readonly McpServerResource[] Resources =
    [
        .. FindMethods<McpServerResourceAttribute>(typeof(ConformanceResources))
            .Select(method => McpServerResource.Create(method)),
    ];

    /// <summary>Adds the fixtures to fresh options, beside the server's own list, call and read handlers.</summary>
    public static void AddTo(McpServerOptions options)
    {
        options.ToolCollection = [.. options.ToolCollection ?? [], .. Tools];
        options.PromptCollection = [.. options.PromptCollection ?? [], .. Prompts];
        options.ResourceCollection = [.. options.ResourceCollection ?? [], .. Resources];

        // The SDK answers logging/setLevel, resources/subscribe and resources/unsubscribe itself, but not this.
        options.Handlers.CompleteHandler ??= (_, _) => ValueTask.FromResult(new CompleteResult());
    }

    private static IEnumerable<MethodInfo> FindMethods<TAttribute>(params Type[] types) where TAttribute : Attribute =>
        types.SelectMany(type => type.GetMethods()).Where(method => method.IsDefined(typeof(TAttribute)));
}
