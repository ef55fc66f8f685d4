using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Vivim.Tests.Gateway;

/// <summary>A gRPC call without a server: it has an HTTP context, and its caller can leave.</summary>
internal sealed class BareCall(CancellationToken gone) : ServerCallContext
{
    protected override CancellationToken CancellationTokenCore => gone;

    /// <summary>Where <c>GetHttpContext</c> looks.</summary>
    protected override IDictionary<object, object> UserStateCore { get; } =
        new Dictionary<object, object> { ["__HttpContext"] = new DefaultHttpContext() };

    protected override string MethodCore => "";

    protected override string HostCore => "";

    protected override string PeerCore => "";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore => [];

    protected override Metadata ResponseTrailersCore => [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore => new(null, []);

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException();

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
}
