using System.Text.Json;
using Microsoft.AspNetCore.WebUtilities;
using Vivim.Agents.Grants;
using Vivim.Agents.SocialTools;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Mcp;

/// <summary>How a resource is read: by a tool, or for a decision by its id.</summary>
/// <param name="Address">The resource's URI without its query.</param>
/// <param name="Tool">Null for a decision.</param>
internal sealed record ResourceQuery(string Address, string? Tool, IReadOnlyDictionary<string, string> Arguments)
{
    public async Task<JsonElement> Read(GrantDelegate grant, CancellationToken cancellation)
    {
        if (Tool is null)
        {
            return (await grant.ReadDecision(McpArguments.ParseDecisionId(Arguments["id"]), cancellation)).ToJson();
        }

        var arguments = Arguments
            .Select(argument => KeyValuePair.Create(argument.Key, JsonSerializer.SerializeToElement(argument.Value)));
        return await grant.Read(Tool, arguments, cancellation);
    }
}

/// <summary>The addresses under <c>vivim://</c>. Each stands for a call of a tool that only reads.</summary>
internal static class ResourceUris
{
    public const string HomeFeed = "vivim://feed/home";
    public const string PublicFeed = "vivim://feed/public";
    public const string Notifications = "vivim://feed/notifications";

    private const string Scheme = "vivim://";

    /// <exception cref="CallRefusedException">RESOURCE_UNKNOWN or INVALID_ARGUMENT.</exception>
    public static ResourceQuery Parse(string uri)
    {
        var parts = uri.Split('?', 2);
        var address = parts[0];
        var segments = address.StartsWith(Scheme, StringComparison.Ordinal) ? address[Scheme.Length..].Split('/') : [];

        // A client that expands a template escapes the colons of a DID.
        var query = Array.ConvertAll(segments, Uri.UnescapeDataString) switch
        {
            ["feed", "notifications"] =>
                new ResourceQuery(address, SocialToolNames.ReadNotifications, new Dictionary<string, string>()),
            ["feed", ("home" or "public") and var feed] => Create(SocialToolNames.ReadFeed, "feed", feed),
            ["user", [_, ..] did, "profile"] => Create(SocialToolNames.ReadProfile, "did", did),
            ["user", [_, ..] did, "graph"] => Create(SocialToolNames.ReadGraph, "did", did),
            ["user", [_, ..] did, "posts"] => Create(SocialToolNames.ReadFeed, "author", did),
            ["post", var post, "thread"] => Create(SocialToolNames.ReadThread, "post", post),
            ["post", var post, "why"] => Create(SocialToolNames.ExplainPost, "post", post),
            ["decision", var id] => Create(null, "id", id),
            _ => throw ErrorReason.ResourceUnknown.Because($"there is no resource {PrintableText.Of(uri, 200)}"),
        };
        return parts is [_, var parameters] ? AddParameters(query, parameters) : query;

        ResourceQuery Create(string? tool, string name, string value) =>
            new(address, tool, new Dictionary<string, string> { [name] = value });
    }

    private static ResourceQuery AddParameters(ResourceQuery query, string parameters)
    {
        var arguments = new Dictionary<string, string>(query.Arguments);
        foreach (var (name, value) in QueryHelpers.ParseQuery(parameters).Where(parameter => parameter.Value != ""))
        {
            if (name is not ("page" or "relation"))
            {
                throw ErrorReason.InvalidArgument.Because("a query has only page and relation");
            }

            arguments[name] = value.ToString();
        }

        return query with { Arguments = arguments };
    }
}
