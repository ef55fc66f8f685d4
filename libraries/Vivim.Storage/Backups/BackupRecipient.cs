using System.Text;
using Vivim.Protocol;
using Vivim.Storage.Networks;

namespace Vivim.Storage.Backups;

/// <summary>What a node keeps of its <see cref="BackupCode"/>, in a file beside its keys.</summary>
/// <param name="PublicKey">The code's public key.</param>
/// <param name="CodeFile">Where the code was written, for the operator to collect.</param>
public sealed record BackupRecipient(byte[] PublicKey, string CodeFile)
{
    /// <summary>The file's name in <c>keys/</c>.</summary>
    public const string FileName = "backup-code.pub";

    private const int KeyBytes = 32;
    private const int MaxBytes = 8 << 10;
    private const UnixFileMode Secret = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Reads a folder's recipient, or returns null if it has none.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static BackupRecipient? Read(OperatorFolder folder)
    {
        var path = PathIn(folder);
        if (!File.Exists(path)) return null;
        return RegularFile.ReadText(path, MaxBytes).Split('\n', StringSplitOptions.TrimEntries) is [var hex, var codeFile, ..]
            && hex.Length == 2 * KeyBytes && hex.All(char.IsAsciiHexDigit)
            ? new BackupRecipient(Convert.FromHexString(hex), codeFile)
            : throw new InvalidDataException($"{path} is damaged: delete it, and the node makes a new backup code");
    }

    /// <summary>
    /// Makes a code and records its public key. The code is durable first, so nothing is ever sealed to a code that does
    /// not exist. A code that still lies in its file is used again, since older backups may depend on it.
    /// </summary>
    /// <exception cref="IOException">One of the two files cannot be written.</exception>
    public static BackupRecipient Create(OperatorFolder folder, string codeFile)
    {
        if (!File.Exists(codeFile))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(codeFile)!);
            DurableFile.Create(codeFile, Encoding.ASCII.GetBytes($"{BackupCode.Generate().ToText()}\n"), Secret);
        }

        var recipient = new BackupRecipient(BackupCode.Read(codeFile).PublicKey, codeFile);
        if (!Directory.Exists(folder.Keys)) folder.MakeKeyFolder();
        var text = $"{Convert.ToHexStringLower(recipient.PublicKey)}\n{codeFile}\n";
        DurableFile.Create(PathIn(folder), Encoding.UTF8.GetBytes(text), Secret);
        return recipient;
    }

    private static string PathIn(OperatorFolder folder) => Path.Combine(folder.Keys, FileName);
}
