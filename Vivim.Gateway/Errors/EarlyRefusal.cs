using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Errors;

/// <summary>Marks a route whose protocol has errors of its own form.</summary>
internal sealed record OwnErrorForm(Func<HttpContext, CallRefusedException, Task> Write);

/// <summary>Refuses a call before any service has seen it, in the form in which that service would: gRPC or JSON.</summary>
internal static class EarlyRefusal
{
    /// <summary>Answers a call that a limit refuses.</summary>
    public static Task Write(HttpContext http, LimitRefusal refusal) => Write(http, refusal.ToException());

    /// <summary>Answers the call. It names the chain: an operator needs that for a token, which gets past the limits.</summary>
    /// <param name="httpStatus">Replaces the HTTP status that belongs to the refusal's code.</param>
    public static Task Write(HttpContext http, CallRefusedException refusal, int? httpStatus = null)
    {
        if (http.GetEndpoint()?.Metadata.GetMetadata<OwnErrorForm>() is { } own) return own.Write(http, refusal);
        var status = refusal.ToStatus(http.RequestServices.GetService<Offers>()?.Find<NetworkIdentity>()?.Genesis.ChainId);
        if (IsGrpc(http))
        {
            http.Response.ContentType = "application/grpc";
            status.WriteStatusTo(http.Response.Headers);
            return Task.CompletedTask;
        }

        if (refusal.RetryAfter is not null && CallForm.IsEventStream(http)) return status.WriteEventTo(http);
        http.Response.StatusCode = httpStatus ?? HttpStatusOf(refusal.Reason);
        if (refusal.Reason.Code == StatusCode.Unauthenticated) http.Response.Headers.WWWAuthenticate = "Bearer";
        refusal.WriteRetryAfterTo(http);
        http.Response.ContentType = "application/json";
        return http.Response.WriteAsync(RpcErrors.Json.Format(status), http.RequestAborted);
    }

    /// <summary>The HTTP status that belongs to a reason's code.</summary>
    public static int HttpStatusOf(ErrorReason reason) => reason.Code switch
    {
        StatusCode.InvalidArgument or StatusCode.FailedPrecondition or StatusCode.Cancelled => StatusCodes.Status400BadRequest,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.AlreadyExists => StatusCodes.Status409Conflict,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };

    /// <summary>Whether the caller expects an answer of gRPC. Of a call that no service knows, only its header says so.</summary>
    public static bool IsGrpc(HttpContext http) =>
        !CallForm.IsJson(http) && HttpMethods.IsPost(http.Request.Method)
        && http.Request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true;
}
