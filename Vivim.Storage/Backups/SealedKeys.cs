using System.Security.Cryptography;
using System.Text;
using NSec.Cryptography;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Input;

namespace Vivim.Storage.Backups;

/// <summary>
/// A <see cref="KeyArchive"/> under a passphrase (docs/reference/data-files.md). It is text, so a password manager can
/// keep it. A checksum tells damage from a wrong passphrase.
/// </summary>
public sealed class SealedKeys
{
    private const string Label = "VIVIM NODE KEYS";
    private const string FirstLine = $"-----BEGIN {Label}-----";
    private const string LastLine = $"-----END {Label}-----";
    private const byte Format = 1;
    private const int SaltBytes = 16;
    private const int HeaderBytes = 1 + SaltBytes;

    // The format fixes the cost, so a file cannot make its reader run out of memory.
    private static readonly Argon2Parameters Cost = new()
    {
        MemorySize = 64 << 10,
        NumberOfPasses = 3,
        DegreeOfParallelism = 1,
    };

    private static readonly AeadAlgorithm Cipher = AeadAlgorithm.ChaCha20Poly1305;

    // Each file has its own salt, so no key encrypts twice.
    private static readonly byte[] Nonce = new byte[Cipher.NonceSize];

    private readonly string path;
    private readonly byte[] body;

    private SealedKeys(string path, byte[] body)
    {
        this.path = path;
        this.body = body;
    }

    /// <summary>Encrypts an archive, and returns the file's content.</summary>
    public static byte[] Seal(KeyArchive archive, string passphrase)
    {
        byte[] header = [Format, .. RandomNumberGenerator.GetBytes(SaltBytes)];
        using var key = DeriveKey(passphrase, header);
        byte[] content = [.. header, .. Cipher.Encrypt(key, Nonce, header, archive.ToBytes())];
        return Encoding.ASCII.GetBytes(PemEncoding.WriteString(Label, [.. content, .. SHA256.HashData(content)]) + "\n");
    }

    /// <summary>Reads a file and checks that it is whole, which needs no passphrase.</summary>
    /// <exception cref="BackupException">It is no such file, is damaged, or is of a newer release.</exception>
    /// <exception cref="IOException">It cannot be read, or is no text.</exception>
    public static SealedKeys Read(string path)
    {
        var text = RegularFile.ReadText(path, 2 * KeyArchive.MaxBytes);
        if (text.Split(FirstLine) is not [_, var rest])
        {
            throw new BackupException(
                BackupProblem.KeyFileDamaged,
                $"{path} is not a file of 'vivim backup export-keys', which has one line {FirstLine}");
        }

        if (rest.Split(LastLine) is not [var base64, _]) throw Damaged(path, "its last line is missing");

        var bytes = new byte[base64.Length];
        var digits = string.Concat(base64.Where(character => !char.IsWhiteSpace(character)));
        if (!Convert.TryFromBase64String(digits, bytes, out var length) || length < HeaderBytes + SHA256.HashSizeInBytes)
        {
            throw Damaged(path, "some characters are missing or wrong");
        }

        var content = bytes[..(length - SHA256.HashSizeInBytes)];
        if (!bytes.AsSpan(content.Length).StartsWith(SHA256.HashData(content))) throw Damaged(path, "its checksum is wrong");

        return content[0] == Format
            ? new SealedKeys(path, content)
            : throw new BackupException(
                BackupProblem.BackupFormatUnknown, $"{path} has the format {content[0]}: use the release that has written it");
    }

    /// <summary>Decrypts the archive.</summary>
    /// <exception cref="BackupException">The passphrase is wrong, or the content is no archive.</exception>
    public KeyArchive Open(string passphrase)
    {
        var header = body.AsSpan(0, HeaderBytes);
        using var key = DeriveKey(passphrase, header);
        var plain = Cipher.Decrypt(key, Nonce, header, body.AsSpan(HeaderBytes))
            ?? throw new BackupException(BackupProblem.WrongPassphrase, $"that is not the passphrase of {path}");
        try
        {
            return KeyArchive.FromBytes(plain);
        }
        catch (Exception e) when (e is MalformedException or InvalidDataException)
        {
            throw Damaged(path, e.Message);
        }
    }

    private static Key DeriveKey(string passphrase, ReadOnlySpan<byte> header) =>
        PasswordBasedKeyDerivationAlgorithm.Argon2id(Cost).DeriveKey(Encoding.UTF8.GetBytes(passphrase), header[1..], Cipher);

    private static BackupException Damaged(string path, string cause) =>
        new(BackupProblem.KeyFileDamaged, $"{path} is damaged: {cause}; use another copy");
}
