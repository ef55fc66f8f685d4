using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.V1;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.WebPush;

/// <summary>One key's subscription, and the pushes that have come for it.</summary>
internal sealed class TestBrowser
{
    private readonly ECParameters key;
    private readonly ConcurrentQueue<JsonElement> alerts = new();
    private readonly SigningKey signer;
    private readonly string chainId;
    private int attempts;

    public TestBrowser(FakePushService service, SigningKey signer, string chainId)
    {
        this.signer = signer;
        this.chainId = chainId;
        using var generated = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        key = generated.ExportParameters(includePrivateParameters: true);
        Subscription = new PushSubscription
        {
            Endpoint = service.Add(this),
            P256Dh = ByteString.CopyFrom([4, .. key.Q.X!, .. key.Q.Y!]),
            Auth = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(16)),
        };
    }

    public PushSubscription Subscription { get; }

    /// <summary>What the service answers for this browser.</summary>
    public int Status { get; set; } = 201;

    public string? Location { get; set; }

    public int Attempts => Volatile.Read(ref attempts);

    public bool HasPushes => !alerts.IsEmpty;

    public Task<SetPushSubscriptionResponse> Subscribe(Uri node, PushSubscription? other = null) =>
        Call(node, (client, token) => client.SetPushSubscriptionAsync(other ?? Subscription, token));

    public Task<GetPushKeyResponse> GetKey(Uri node) => Call(node, (client, token) => client.GetPushKeyAsync(new(), token));

    public Task Unsubscribe(Uri node) => Call(node, (client, token) => client.RemovePushSubscriptionAsync(new(), token));

    /// <summary>Waits for the next push, and returns its kind and sender.</summary>
    public async Task<string> Next()
    {
        var alert = await NextAlert();
        return $"{alert.GetProperty("kind")} {(alert.TryGetProperty("sender", out var sender) ? sender : "")}".TrimEnd();
    }

    public async Task<JsonElement> NextAlert()
    {
        JsonElement alert = default;
        await Eventually.Async(() => Task.FromResult(alerts.TryDequeue(out alert)));
        return alert;
    }

    public int Receive(byte[] body)
    {
        var status = Status;
        if (status == 201) alerts.Enqueue(JsonElement.Parse(Decrypt(body)));
        Interlocked.Increment(ref attempts);
        return status;
    }

    private async Task<T> Call<T>(Uri node, Func<V1.WebPush.WebPushClient, Metadata, AsyncUnaryCall<T>> call)
    {
        using var channel = GrpcChannel.ForAddress(node);
        var token = CallerToken.Sign(
            chainId, "127.0.0.1", signer, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), CallerToken.MaxLifetime);
        return await call(new V1.WebPush.WebPushClient(channel), new Metadata { { "authorization", $"Bearer {token.ToText()}" } });
    }

    /// <summary>RFC 8291, for one record.</summary>
    private byte[] Decrypt(byte[] body)
    {
        var salt = body[..16];
        var point = body[21..86];
        using var own = ECDiffieHellman.Create(key);
        using var sender = ECDiffieHellman.Create(
            new ECParameters { Curve = key.Curve, Q = new ECPoint { X = point[1..33], Y = point[33..] } });
        var secret = HKDF.DeriveKey(
            HashAlgorithmName.SHA256,
            own.DeriveRawSecretAgreement(sender.PublicKey),
            32,
            Subscription.Auth.ToByteArray(),
            [.. "WebPush: info\0"u8, .. Subscription.P256Dh, .. point]);
        using var cipher = new AesGcm(Expand("Content-Encoding: aes128gcm\0"u8, 16), 16);
        var plain = new byte[body.Length - 86 - 16];
        cipher.Decrypt(Expand("Content-Encoding: nonce\0"u8, 12), body[86..^16], body[^16..], plain);
        return plain[..Array.LastIndexOf(plain, (byte)2)];

        byte[] Expand(ReadOnlySpan<byte> info, int size) => HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, size, salt, [.. info]);
    }
}
