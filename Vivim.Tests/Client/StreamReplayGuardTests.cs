using System.Buffers.Binary;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Client;

/// <summary>A request stream that crosses a GOAWAY fails, so that its owner sends the messages again.</summary>
public sealed class StreamReplayGuardTests
{
    [Fact]
    public async Task A_submission_that_crosses_a_GOAWAY_is_answered_while_its_source_stays_open()
    {
        var connections = 0;
        await using var node = await FakeNode.StartAsync(
            new AcceptingChain(),
            next => connection => Interlocked.Increment(ref connections) == 1 ? GoAwayAsync(connection) : next(connection));
        using var key = SigningKey.Generate();
        var source = System.Threading.Channels.Channel.CreateUnbounded<TransactionEnvelope>();
        await source.Writer.WriteAsync(TransactionEnvelope.Sign(new V1.TransactionBody { ChainId = "test" }, key));
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        var submission = await node.Client.SubmitManyAsync(source.Reader.ReadAllAsync()).FirstAsync(timeout.Token);

        Assert.NotNull(submission.Accepted);
    }

    [Fact]
    public async Task Exactly_the_methods_that_take_a_stream_are_guarded()
    {
        using var invoker = new HttpMessageInvoker(new StreamReplayGuard(new ReplayingHandler()));
        var methods = typeof(V1.Chain).Assembly.GetExportedTypes()
            .Where(type => type is { IsAbstract: true, IsSealed: true })
            .Select(type => type.GetProperty(nameof(V1.Chain.Descriptor))?.GetValue(null))
            .OfType<ServiceDescriptor>()
            .SelectMany(service => service.Methods)
            .ToList();
        var refused = new List<string>();

        foreach (var method in methods)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"http://node/{method.Service.FullName}/{method.Name}");
            request.Content = new ByteArrayContent([1]);
            var failure = await Record.ExceptionAsync(() => invoker.SendAsync(request, CancellationToken.None));
            if (failure is not null) refused.Add(method.Name);
        }

        Assert.NotEmpty(refused);
        Assert.Equal(methods.Where(method => method.IsClientStreaming).Select(method => method.Name), refused);
    }

    /// <summary>Reads up to the first DATA frame, then says that it has processed no stream (RFC 9113 §6.8).</summary>
    private static async Task GoAwayAsync(ConnectionContext connection)
    {
        const int PrefaceBytes = 24;
        const byte DataFrame = 0;
        var settings = Convert.FromHexString("000000040000000000");
        var goAway = Convert.FromHexString("0000080700000000000000000000000000");
        await using var input = connection.Transport.Input.AsStream();
        await input.ReadExactlyAsync(new byte[PrefaceBytes]);
        await connection.Transport.Output.WriteAsync(settings);
        var header = new byte[9];
        do
        {
            await input.ReadExactlyAsync(header);
            await input.ReadExactlyAsync(new byte[BinaryPrimitives.ReadUInt32BigEndian(header) >> 8]);
        }
        while (header[3] != DataFrame);

        await connection.Transport.Output.WriteAsync(goAway);
        await input.CopyToAsync(Stream.Null);
    }

    private sealed class AcceptingChain : ScriptedChain
    {
        public override async Task SubmitMany(
            IAsyncStreamReader<V1.SubmitRequest> requestStream,
            IServerStreamWriter<V1.SubmitManyResponse> responseStream,
            ServerCallContext context)
        {
            while (await requestStream.MoveNext(context.CancellationToken))
            {
                await responseStream.WriteAsync(new V1.SubmitManyResponse { Accepted = new V1.SubmitResponse() });
            }
        }
    }

    private sealed class ReplayingHandler : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await request.Content!.CopyToAsync(Stream.Null, cancellationToken);
            await request.Content.CopyToAsync(Stream.Null, cancellationToken);
            return new HttpResponseMessage();
        }
    }
}
