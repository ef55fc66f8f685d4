using Microsoft.AspNetCore.Grpc.JsonTranscoding;

namespace Vivim.Gateway.Json;

/// <summary>Accepts <c>?follow=</c>, as the release 9fd30ea called it, wherever a request has the field <c>watch</c>.</summary>
internal static class QueryAliases
{
    private const string Former = "follow";
    private const string Current = "watch";

    public static void UseQueryAliases(this WebApplication app) => app.Use((http, next) =>
    {
        if (http.Request.QueryString.HasValue) Rename(http);
        return next(http);
    });

    private static void Rename(HttpContext http)
    {
        var route = http.GetEndpoint()?.Metadata.GetMetadata<GrpcJsonTranscodingMetadata>();
        if (route?.MethodDescriptor.InputType.FindFieldByName(Current) is null) return;
        var query = http.Request.Query.ToDictionary(StringComparer.Ordinal);
        if (!query.Remove(Former, out var value)) return;
        query.TryAdd(Current, value);
        http.Request.QueryString = QueryString.Create(query);
    }
}
