namespace Vivim.Protocol.Keys;

/// <summary>
/// Verifies the signatures of proposals and votes. Nodes and clients always use <see cref="Ed25519Scheme"/>. The interface lets a
/// simulation run the same consensus code with a keyed hash, which is a thousand times cheaper.
/// </summary>
public interface ISignatureScheme
{
    /// <summary>
    /// Whether <paramref name="signature"/> is by <paramref name="key"/> over <paramref name="signed"/>.
    /// Called from several threads at once.
    /// </summary>
    bool Verifies(PublicKey key, ReadOnlySpan<byte> signed, Signature signature);
}

/// <summary>A key that signs proposals and votes: a <see cref="SigningKey"/>, or a simulation's stand-in for one.</summary>
public interface IConsensusKey
{
    /// <summary>The key that verifies this key's signatures, and names the validator in its set.</summary>
    PublicKey PublicKey { get; }

    /// <summary>Signs exactly these bytes, which must already include the domain and the chain id.</summary>
    Signature Sign(ReadOnlySpan<byte> signed);
}

/// <summary>Ed25519 as <see cref="PublicKey.Verifies"/> accepts it.</summary>
public sealed class Ed25519Scheme : ISignatureScheme
{
    /// <summary>The only instance. It has no state, so threads can share it.</summary>
    public static readonly Ed25519Scheme Instance = new();

    private Ed25519Scheme()
    {
    }

    /// <inheritdoc/>
    public bool Verifies(PublicKey key, ReadOnlySpan<byte> signed, Signature signature) => key.Verifies(signed, signature);
}
