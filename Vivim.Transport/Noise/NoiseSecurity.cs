using System.Buffers.Binary;
using Google.Protobuf;
using NSec.Cryptography;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Keys;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Noise;

/// <summary>An encrypted stream to a peer that has proven its id.</summary>
/// <param name="Muxers">The stream multiplexers that the peer has named in its handshake. It may have named none.</param>
internal sealed record Secured(NoiseStream Stream, PeerId Peer, IReadOnlyList<string> Muxers);

/// <summary>
/// libp2p's use of Noise (libp2p/specs, noise). Each side's identity key signs its static Noise key.
/// The payload also names the muxers, which saves a round trip (connections/inlined-muxer-negotiation). Thread-safe.
/// </summary>
internal sealed class NoiseSecurity : IDisposable
{
    public const string ProtocolId = "/noise";

    /// <summary>Fits the payload of the largest RSA key.</summary>
    private const int MaxHandshakeBytes = 4_096;

    private readonly Key staticKey = Key.Create(KeyAgreementAlgorithm.X25519);
    private readonly byte[] payload;

    public NoiseSecurity(SigningKey identity, IEnumerable<string> muxers) => payload = new V1.NoisePayload
    {
        IdentityKey = PeerKey.Of(identity.PublicKey).Bytes,
        IdentitySig = ByteString.CopyFrom(identity.Sign(Signed(NoiseCore.PublicOf(staticKey))).Bytes),
        Extensions = new V1.NoiseExtensions { StreamMuxers = { muxers } },
    }.ToByteArray();

    /// <summary>Runs the initiator's side.</summary>
    /// <param name="afterFirst">Runs once the first message is written. The dialer reads the answer to its proposal here.</param>
    /// <param name="check">Sees the responder's id before this side reveals its own, and throws to refuse it.</param>
    /// <exception cref="MalformedException">The handshake is not valid.</exception>
    public async Task<Secured> Initiate(Stream stream, Func<Task> afterFirst, Action<PeerId> check, CancellationToken cancellation)
    {
        using var ephemeral = Key.Create(KeyAgreementAlgorithm.X25519);
        using var core = new NoiseCore(isInitiator: true, [], staticKey, ephemeral);
        await Write(stream, core.Write([]), cancellation);
        await afterFirst();
        var (peer, muxers) = Verify(core.Read(await Read(stream, cancellation)), core.RemoteStatic);
        check(peer);
        await Write(stream, core.Write(payload), cancellation);
        return Finish(stream, core, peer, muxers);
    }

    /// <summary>Runs the initiator's side without its last message. The responder proves its id, and learns none.</summary>
    /// <inheritdoc cref="Initiate"/>
    public async Task<PeerId> Challenge(Stream stream, Func<Task> afterFirst, CancellationToken cancellation)
    {
        using var ephemeral = Key.Create(KeyAgreementAlgorithm.X25519);
        using var core = new NoiseCore(isInitiator: true, [], staticKey, ephemeral);
        await Write(stream, core.Write([]), cancellation);
        await afterFirst();
        return Verify(core.Read(await Read(stream, cancellation)), core.RemoteStatic).Peer;
    }

    /// <summary>Runs the responder's side.</summary>
    /// <exception cref="MalformedException">The handshake is not valid.</exception>
    public async Task<Secured> Respond(Stream stream, CancellationToken cancellation)
    {
        var first = await Read(stream, cancellation);
        using var ephemeral = Key.Create(KeyAgreementAlgorithm.X25519);
        using var core = new NoiseCore(isInitiator: false, [], staticKey, ephemeral);
        core.Read(first);
        await Write(stream, core.Write(payload), cancellation);
        var (peer, muxers) = Verify(core.Read(await Read(stream, cancellation)), core.RemoteStatic);
        return Finish(stream, core, peer, muxers);
    }

    public void Dispose() => staticKey.Dispose();

    /// <summary>Reads a handshake payload, and checks that its identity key vouches for the static key.</summary>
    /// <exception cref="MalformedException">The payload cannot be read, or its signature is wrong.</exception>
    internal static (PeerId Peer, IReadOnlyList<string> Muxers) Verify(byte[] bytes, byte[] remoteStatic)
    {
        var message = V1.NoisePayload.Parser.Read(bytes);
        var key = PeerKey.FromBytes(message.IdentityKey.Span);
        return key.Verifies(Signed(remoteStatic), message.IdentitySig.Span)
            ? (key.Id, [.. message.Extensions?.StreamMuxers ?? []])
            : throw new MalformedException($"the peer claims to be {key.Id}, but that key has not signed its handshake");
    }

    private static byte[] Signed(byte[] noiseKey) => [.. "noise-libp2p-static-key:"u8, .. noiseKey];

    private static Secured Finish(Stream stream, NoiseCore core, PeerId peer, IReadOnlyList<string> muxers)
    {
        var (sending, receiving) = core.Split();
        return new Secured(new NoiseStream(stream, sending, receiving), peer, muxers);
    }

    private static ValueTask Write(Stream stream, byte[] message, CancellationToken cancellation) =>
        stream.WriteAsync(new CanonicalWriter().U16((ushort)message.Length).Raw(message).ToArray(), cancellation);

    private static async Task<byte[]> Read(Stream stream, CancellationToken cancellation)
    {
        var length = BinaryPrimitives.ReadUInt16BigEndian(await stream.ReadBody(sizeof(ushort), cancellation));
        return length <= MaxHandshakeBytes
            ? await stream.ReadBody(length, cancellation)
            : throw new MalformedException($"a handshake message of {length} bytes, at most {MaxHandshakeBytes} allowed");
    }
}
