using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Mvc;
using Vivim.Gateway.Content;
using Vivim.Social.Moderation.Reports;

namespace Vivim.Gateway.Moderating;

/// <summary>Maps <see cref="ModerationService"/>, of whose requests only a report may be large.</summary>
internal static class ModerationServices
{
    private const int MaxReportBytes = ReportIntake.MaxPictureBytes + (1 << 20);

    /// <summary>Room for the longest reason in any script, even if JSON escapes every character.</summary>
    private const int MaxOtherBytes = 32 << 10;

    public static void Configure(IServiceCollection services) =>
        services.AddGrpc().AddServiceOptions<ModerationService>(options => options.MaxReceiveMessageSize = MaxReportBytes);

    public static void Map(IEndpointRouteBuilder app) => app.MapGrpcService<ModerationService>().Finally(Limit);

    /// <summary>A report takes its memory before it is read, as an upload does.</summary>
    private static void Limit(EndpointBuilder endpoint)
    {
        var isReport = endpoint.Metadata.OfType<GrpcMethodMetadata>()
            .Any(grpc => grpc.Method.Name == nameof(ModerationService.SubmitReport));
        // JSON carries pictures in base64.
        endpoint.Metadata.Add(new RequestSizeLimitAttribute(isReport ? MaxReportBytes / 3 * 4 : MaxOtherBytes));
        if (!isReport || endpoint.RequestDelegate is not { } serve) return;
        endpoint.RequestDelegate = ContentCall.Serve(ContentCall.Heavy, async call =>
        {
            await call.Take(Math.Min(call.Http.Request.ContentLength ?? MaxReportBytes, MaxReportBytes));
            await serve(call.Http);
        });
    }
}
