using System.Security.Cryptography;
using NSec.Cryptography;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Storage.Backups;

/// <summary>
/// The secret that opens the keys in an operator's backups. It has the form of a person's <see cref="RecoveryCode"/>,
/// and yields an X25519 key. A node keeps only the public key, so it can seal its keys but not open them.
/// </summary>
public sealed class BackupCode
{
    private readonly RecoveryCode code;

    private BackupCode(RecoveryCode code) => this.code = code;

    /// <summary>The key to which a node seals.</summary>
    public byte[] PublicKey
    {
        get
        {
            using var key = Key.Import(KeyAgreementAlgorithm.X25519, PrivateKey, KeyBlobFormat.RawPrivateKey);
            return key.PublicKey.Export(KeyBlobFormat.RawPublicKey);
        }
    }

    internal byte[] PrivateKey => code.Derive("backup");

    /// <summary>Makes a code.</summary>
    public static BackupCode Generate() =>
        new(RecoveryCode.Of(RandomNumberGenerator.GetBytes(RecoveryCode.SecretSize), key => Did.OfKey(key)));

    /// <summary>Reads a code as a person copies it.</summary>
    /// <param name="source">Names the text's origin in the error.</param>
    /// <exception cref="BackupException">The text is no code.</exception>
    public static BackupCode Parse(string text, string source)
    {
        try
        {
            return new BackupCode(RecoveryCode.Parse(text));
        }
        catch (FormatException e)
        {
            throw new BackupException(
                BackupProblem.WrongCode,
                $"{source} holds no backup code, or one with a typing error: it has 12 groups of 4 letters and digits",
                e);
        }
    }

    /// <summary>Reads a code's file.</summary>
    /// <exception cref="BackupException">It holds no code.</exception>
    public static BackupCode Read(string file) => Parse(RegularFile.ReadText(file, RegularFile.MaxSecretBytes), file);

    /// <summary>The code as a person writes it down. This is not <c>ToString</c>, so that no log shows it by accident.</summary>
    public string ToText() => code.ToText();
}
