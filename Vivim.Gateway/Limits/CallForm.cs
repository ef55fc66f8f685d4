using Grpc.AspNetCore.Server;
using Grpc.Core;

namespace Vivim.Gateway.Limits;

/// <summary>In which form a method is called. The endpoint that serves a call decides it, whatever the caller says of itself.</summary>
internal static class CallForm
{
    /// <summary>The media type of server-sent events.</summary>
    public const string EventStream = "text/event-stream";

    /// <summary>Whether a call is served as JSON: its endpoint has a gRPC method, and another path than that method's own.</summary>
    public static bool IsJson(HttpContext http) => HasMethodsOwnPath(http) == false;

    /// <summary>Whether a call is served as gRPC, by a method that exists.</summary>
    public static bool IsGrpc(HttpContext http) => HasMethodsOwnPath(http) == true;

    /// <summary>Whether a call is binary gRPC-Web. The node does not speak the form in base64, which no current browser needs.</summary>
    public static bool IsGrpcWeb(HttpContext http) =>
        !IsJson(http) && http.Request.ContentType is "application/grpc-web" or "application/grpc-web+proto";

    /// <summary>Whether a call's method streams its requests or its answers.</summary>
    public static bool IsStream(HttpContext http) =>
        http.GetEndpoint()?.Metadata.GetMetadata<GrpcMethodMetadata>() is { Method.Type: not MethodType.Unary };

    /// <summary>Whether a call is a JSON stream whose caller asks for server-sent events.</summary>
    public static bool IsEventStream(HttpContext http) => IsJson(http) && IsStream(http)
        && http.Request.GetTypedHeaders().Accept.Any(accepted => accepted.MediaType == EventStream && accepted.Quality is not 0);

    /// <returns>Null where the endpoint has no gRPC method.</returns>
    private static bool? HasMethodsOwnPath(HttpContext http) =>
        http.GetEndpoint() is RouteEndpoint endpoint && endpoint.Metadata.GetMetadata<GrpcMethodMetadata>() is { } method
            ? endpoint.RoutePattern.RawText.AsSpan().TrimStart('/').SequenceEqual(method.Method.FullName.AsSpan().TrimStart('/'))
            : null;
}
