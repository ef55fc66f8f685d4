using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Faults.Traffic;
using Vivim.Protocol.Tokens;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>What `-- web-streams` prints.</summary>
/// <param name="AddedRssMb">The node's highest resident set while the streams are open, minus that before them.</param>
internal sealed record WebStreamsReport(int Streams, long IdleRssMb, long AddedRssMb, int Cores);

/// <summary>
/// What the web app's open streams cost a node. Each has its own address and person, and reads by gRPC-Web while
/// somebody posts in every block.
/// </summary>
internal sealed class WebStreamsBenchmark(Uri http, VivimClient client, Crowd crowd) : IDisposable
{
    private const int Streams = 1_000;
    private const int Posts = 30;

    /// <summary>What docs/guides/web.md advises for a thousand browsers.</summary>
    private static readonly Dictionary<string, string> Limits = new()
    {
        ["VIVIM_LIMITS_MAX_CONNECTIONS"] = "4096",
        ["VIVIM_LIMITS_MAX_BYTES_IN_FLIGHT"] = $"{256 << 20}",
    };

    private readonly List<IDisposable> opened = [];

    /// <summary>Starts a node and measures it.</summary>
    public static async Task<WebStreamsReport> Run()
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        var httpPort = FreePort.Next();
        var grpcPort = FreePort.Next();
        string[] arguments = ["--data", folder.PathOf("data"), "--http-port", $"{httpPort}", "--grpc-port", $"{grpcPort}"];
        using var node = LoggedProcess.Start([.. BuiltProgram.Gateway(), .. arguments], folder.PathOf("node.log"), Limits);
        try
        {
            var addressFile = folder.PathOf("data/address");
            await Wait.UntilAsync(
                () => Task.FromResult(File.Exists(addressFile)), TimeSpan.FromMinutes(1), "the node serves", default);
            using var client = VivimClient.Connect(new Uri($"http://127.0.0.1:{grpcPort}"));
            using var crowd = await Crowd.RegisterAsync(client, Streams, default);
            using var benchmark = new WebStreamsBenchmark(new Uri($"http://127.0.0.1:{httpPort}"), client, crowd);
            return await benchmark.Measure(node.Id);
        }
        finally
        {
            await node.KillAsync();
        }
    }

    public void Dispose() => opened.ForEach(resource => resource.Dispose());

    private static long ReadRssMb(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.WorkingSet64 / 1_000_000;
    }

    private static ByteArrayContent Frame(IMessage message)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message.ToByteArray()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.CalculateSize());
        return new ByteArrayContent(frame) { Headers = { ContentType = new("application/grpc-web+proto") } };
    }

    private async Task<WebStreamsReport> Measure(int processId)
    {
        var author = client.As(crowd.PersonAt(0).Key);
        var first = await author.PostAsync(new Draft("before the streams"));
        var idle = ReadRssMb(processId);

        List<Task> readers = [];
        for (var person = 0; person < Streams; person++)
        {
            var response = await OpenStream(person, first.Height + 1);
            readers.Add(response.Content.CopyToAsync(Stream.Null));
        }

        var peak = ReadRssMb(processId);
        for (var post = 0; post < Posts; post++)
        {
            await author.PostAsync(new Draft($"post {post}"));
            peak = Math.Max(peak, ReadRssMb(processId));
        }

        var ended = readers.Count(reader => reader.IsCompleted);
        if (ended > 0) throw new InvalidOperationException($"the node has refused or ended {ended} streams");
        return new WebStreamsReport(Streams, idle, peak - idle, Environment.ProcessorCount);
    }

    private async Task<HttpResponseMessage> OpenStream(int person, ulong height)
    {
        var (key, did) = crowd.PersonAt(person);
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var token = CallerToken.Sign(crowd.ChainId, http.Host, key, nowMs, CallerToken.MaxLifetime);
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, stop) => Connect(person, stop) };
        var browser = new HttpClient(handler) { BaseAddress = http };
        opened.Add(browser);

        using var request = new HttpRequestMessage(HttpMethod.Post, "/vivim.v1.Chain/SubscribeEvents")
        {
            Headers = { Authorization = new("Bearer", token.ToText()) },
            Content = Frame(new V1.SubscribeEventsRequest { From = $"{height}:0", Subjects = { $"{did}" }, Watch = true }),
        };
        var response = await browser.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        opened.Add(response);
        return response;
    }

    private async ValueTask<Stream> Connect(int person, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Bind(new IPEndPoint(new IPAddress([127, 1, (byte)(person / 250), (byte)(1 + (person % 250))]), 0));
        await socket.ConnectAsync(IPAddress.Loopback, http.Port, cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }
}
