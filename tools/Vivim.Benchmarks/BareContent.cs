using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Content;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>The limit for content: a gRPC server that only writes a stream to a file and syncs it, or streams that file back.</summary>
internal sealed class BareContent : V1.Content.ContentBase
{
    /// <summary>Prints its address, and serves until its standard input ends. Its file lies in the working directory.</summary>
    public static async Task Serve()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(
            kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc();
        await using var app = builder.Build();
        app.MapGrpcService<BareContent>();
        await app.StartAsync();
        Console.WriteLine(app.Urls.Single());
        await Console.In.ReadToEndAsync();
    }

    public override async Task UploadChunks(
        IAsyncStreamReader<V1.UploadChunkRequest> requestStream,
        IServerStreamWriter<V1.ChunkReceipt> responseStream,
        ServerCallContext context)
    {
        using var file = File.OpenHandle("bare.bin", FileMode.Create, FileAccess.Write);
        await foreach (var part in requestStream.ReadAllAsync(context.CancellationToken))
            RandomAccess.Write(file, part.Data.Span, (long)part.Offset);
        RandomAccess.FlushToDisk(file);
    }

    public override async Task DownloadChunks(
        V1.DownloadChunksRequest request, IServerStreamWriter<V1.Chunk> responseStream, ServerCallContext context)
    {
        using var file = File.OpenHandle("bare.bin");
        var buffer = new byte[Part.Bytes];
        for (var offset = 0L; RandomAccess.Read(file, buffer, offset) is var read and > 0; offset += read)
        {
            var chunk = new V1.Chunk { Offset = (ulong)offset, Data = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, read)) };
            await responseStream.WriteAsync(chunk, context.CancellationToken);
        }
    }
}
