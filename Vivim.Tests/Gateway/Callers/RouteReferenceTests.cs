using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Vivim.Gateway;
using Vivim.Gateway.Callers;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Tests.Releases;

namespace Vivim.Tests.Gateway.Callers;

/// <summary>Generates docs/reference/routes.md from the server's endpoints, the protos, and the table of rights.</summary>
public sealed class RouteReferenceTests
{
    [Fact]
    public async Task The_page_has_every_route_and_method()
    {
        await using var app = GatewayHost.Build(TestSettings.Of(), Wing.ListAll());
        var endpoints = ((IEndpointRouteBuilder)app).DataSources.SelectMany(source => source.Endpoints)
            .Where(endpoint => CallRights.NameOf(endpoint) is not null)
            .ToLookup(endpoint => CallRights.NameOf(endpoint)!);
        var services = ProtoCalls.ListFiles(typeof(ChainReflection).Assembly).SelectMany(file => file.Services)
            .Where(service => service.Methods.Any(method => endpoints.Contains(GetName(method))))
            .OrderBy(service => service.Name, StringComparer.Ordinal);

        // The name of a gRPC method begins with a slash, and that of any other route with its HTTP methods.
        var routes =
            from named in endpoints
            where !named.Key.StartsWith('/')
            let summary = named.Single().Metadata.GetMetadata<IEndpointSummaryMetadata>()?.Summary
                ?? throw new InvalidOperationException($"{named.Key} needs WithSummary")
            group named.Key by (Summary: summary, Callers: FormatRight(CallRights.Of(named.Key))) into alike
            orderby alike.First().Split(' ')[1]
            select (string[])[Markdown.FormatCode(alike), alike.Key.Callers, Markdown.FormatText(alike.Key.Summary)];

        GeneratedFile.AssertBlocksCurrent(Repository.PathOf("docs", "reference", "routes.md"), new()
        {
            ["routes"] = Markdown.FormatTable(["route", "for", "does"], routes),
            ["services"] = string.Concat(services.Select(FormatService)),
        });
    }

    private static string GetName(MethodDescriptor method) => $"/{method.Service.FullName}/{method.Name}";

    private static string FormatService(ServiceDescriptor service)
    {
        var file = $"Vivim.Protocol/protos/{service.File.Name}";
        var lines = File.ReadLines(Repository.PathOf(file))
            .Select(line => line.Trim())
            .SkipWhile(line => line != $"service {service.Name} {{")
            .ToList();
        var table = Markdown.FormatTable(
            ["method", "as JSON", "for", "does"], service.Methods.Select(method => FormatMethod(method, lines)));
        return $"### {service.Name}\n[{Path.GetFileName(file)}](../../{file}) has the messages of `{service.FullName}`.\n\n{table}\n";
    }

    private static string[] FormatMethod(MethodDescriptor method, List<string> lines)
    {
        var stream = (method.IsClientStreaming, method.IsServerStreaming) switch
        {
            (true, true) => " (streams both ways)",
            (true, false) => " (takes a stream)",
            (false, true) => " (returns a stream)",
            _ => "",
        };
        var routes = ProtoCalls.ListRoutes(method)
            .Select(route => $"{route.PatternCase.ToString().ToUpperInvariant()} {ProtoCalls.GetPath(route)}");
        return
        [
            $"`{method.Name}`{stream}",
            Markdown.FormatCode(routes),
            FormatRight(CallRights.Of(GetName(method))),
            Markdown.FormatText(ReadComment(method, lines)),
        ];
    }

    /// <summary>Reads the comment above a method from the lines of its service, because compiled descriptors have none.</summary>
    private static string ReadComment(MethodDescriptor method, List<string> lines)
    {
        var comment = lines.TakeWhile(line => !line.StartsWith($"rpc {method.Name}(", StringComparison.Ordinal))
            .Reverse()
            .TakeWhile(line => line.StartsWith("//", StringComparison.Ordinal))
            .Reverse()
            .ToList();
        Assert.True(comment.Count > 0, $"{method.FullName} needs a comment");
        return string.Join(' ', comment.Select(line => line[2..].Trim()));
    }

    /// <summary>Names the callers in the terms that the page's introduction defines.</summary>
    private static string FormatRight(CallRight right) => right switch
    {
        { Audience: Audience.Anybody } => "anybody",
        { Audience: Audience.Readers } => "readers",
        { Audience: Audience.OwnCredential } => "own credential",
        { Audience: Audience.AnyKey } => "any key",
        { Audience: Audience.Persons } => FormatPersons(right),
        { Admission: { } admission } => $"operators; browsers with `{KebabCase.Of($"{admission}")}`",
        _ => "operators",
    };

    private static string FormatPersons(CallRight right)
    {
        var text = right.Residence switch
        {
            ResidenceNeed.Present => "residents",
            ResidenceNeed.PresentOrFormer => "present and former residents",
            _ => "people",
        };
        if (right.NeedsMessages) text += " with `message`";
        if (right.RefusesAgents) text += ", no AI";
        if (right.SufficientPermission is { } permission) text += $"; or with `{KebabCase.Of($"{permission}")}`";
        return right.AdmitsOperators ? $"{text}; operators" : text;
    }
}
