using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Vivim.Benchmarks;

/// <summary>What a replicated, durable log achieves on this machine without signatures: three members of etcd.</summary>
internal static class EtcdLimit
{
    private const int Members = 3;
    private const int PutsInFlight = 256;
    private const int ValueBytes = 200;
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(15);
    private static readonly Marshaller<byte[]> Raw = Marshallers.Create(bytes => bytes, bytes => bytes);
    private static readonly Method<byte[], byte[]> Put = new(MethodType.Unary, "etcdserverpb.KV", "Put", Raw, Raw);

    /// <summary>Puts per second, spread over the members. Null if etcd is not on the PATH.</summary>
    public static async Task<double?> Measure()
    {
        var folder = Directory.CreateTempSubdirectory("vivim-bench-").FullName;
        var urls = ListFreeUrls(2 * Members);
        var members = new List<Process>();
        var channels = urls[..Members].ConvertAll(GrpcChannel.ForAddress);
        try
        {
            for (var i = 0; i < Members; i++) members.Add(Start(folder, i, urls[i], urls[Members..]));
            foreach (var channel in channels) await WaitUntilServing(channel);
            await Load(channels, WarmUp);
            return Math.Round(await Load(channels, Duration));
        }
        catch (Win32Exception)
        {
            return null;
        }
        finally
        {
            channels.ForEach(channel => channel.Dispose());
            foreach (var member in members)
            {
                member.Kill();
                await member.WaitForExitAsync();
                member.Dispose();
            }

            Directory.Delete(folder, recursive: true);
        }
    }

    private static List<string> ListFreeUrls(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        var urls = listeners.ConvertAll(listener => $"http://{listener.LocalEndpoint}");
        listeners.ForEach(listener => listener.Dispose());
        return urls;
    }

    private static Process Start(string folder, int index, string clientUrl, List<string> peerUrls) => Process.Start(
        "etcd",
        [
            $"--name=m{index}", $"--data-dir={folder}/{index}", "--logger=zap", $"--log-outputs={folder}/{index}.log",
            $"--listen-client-urls={clientUrl}", $"--advertise-client-urls={clientUrl}",
            $"--listen-peer-urls={peerUrls[index]}", $"--initial-advertise-peer-urls={peerUrls[index]}",
            $"--initial-cluster={string.Join(',', peerUrls.Select((url, i) => $"m{i}={url}"))}",
        ]);

    private static async Task WaitUntilServing(GrpcChannel channel)
    {
        var options = new CallOptions(deadline: DateTime.UtcNow.AddSeconds(30)).WithWaitForReady();
        await channel.CreateCallInvoker().AsyncUnaryCall(Put, host: null, options, CreateRequest());
    }

    private static async Task<double> Load(List<GrpcChannel> channels, TimeSpan duration)
    {
        var clock = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, PutsInFlight).Select(async caller =>
        {
            var invoker = channels[caller % Members].CreateCallInvoker();
            var count = 0;
            for (; clock.Elapsed < duration; count++) await invoker.AsyncUnaryCall(Put, host: null, default, CreateRequest());
            return count;
        }));
        return counts.Sum() / clock.Elapsed.TotalSeconds;
    }

    /// <summary>A PutRequest, whose field 1 is the key and field 2 the value.</summary>
    private static byte[] CreateRequest()
    {
        using var request = new MemoryStream();
        using (var output = new CodedOutputStream(request, bufferSize: 256, leaveOpen: true))
        {
            output.WriteTag(1, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(ByteString.CopyFrom(Guid.NewGuid().ToByteArray()));
            output.WriteTag(2, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(ByteString.CopyFrom(new byte[ValueBytes]));
        }

        return request.ToArray();
    }
}
