using System.Security.Cryptography;
using System.Text;
using Vivim.Client;
using Vivim.Devices.Store;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Devices;

/// <summary>
/// A new account's recovery code, until somebody has taken it. A program with a callback gets it before the registration,
/// and the folder keeps only its public key. Otherwise the code waits in a file, since a crash must not lose it, and since
/// a program's output often ends in a log.
/// </summary>
/// <param name="folder">That of one key's stores.</param>
internal sealed class UncollectedCode(string folder)
{
    private readonly string path = Path.GetFullPath(Path.Combine(folder, "recovery-code"));

    /// <summary>Has the key of a code that the program has taken, so that every attempt registers the same one.</summary>
    private readonly string keyPath = Path.GetFullPath(Path.Combine(folder, "recovery-key"));

    /// <summary>Returns the rotation key to register. It makes the code, unless an earlier run has done so.</summary>
    public async Task<PublicKey> PrepareAsync(PublicKey signingKey, AccountOptions options, CancellationToken cancellation)
    {
        StoreFile.CreateFolder(path);
        await using var turn = await StoreFile.LockAsync(path, cancellation);
        if (File.Exists(keyPath)) return ReadKey();

        var isWaiting = File.Exists(path);
        var code = isWaiting ? Read() : Generate(signingKey);
        using var key = code.RotationKey();
        if (options.OnRecoveryCode is { } handOver)
        {
            await handOver(code.ToText());
            Write(keyPath, $"{Did.OfKey(key.PublicKey)}");
            File.Delete(path);
        }
        else if (!isWaiting)
        {
            Write(path, code.ToText());
        }

        return key.PublicKey;
    }

    /// <summary>Gives a waiting code to the program and erases it, or else warns that it is still there.</summary>
    public async Task HandOverAsync(Did person, AccountOptions options, CancellationToken cancellation)
    {
        if (!File.Exists(path)) return;
        await using var turn = await StoreFile.LockAsync(path, cancellation);
        if (!File.Exists(path)) return;
        if (TryRead(options) is not { } code) return;

        // Another program may have registered the key first. This code then recovers nobody.
        if (code.IsFor(person))
        {
            if (options.OnRecoveryCode is null)
            {
                options.OnWarning($"move {path} away from this machine: only that code can replace a lost or stolen key");
                return;
            }

            await options.OnRecoveryCode(code.ToText());
        }

        File.Delete(path);
    }

    private static RecoveryCode Generate(PublicKey signingKey) => RecoveryCode.Of(
        RandomNumberGenerator.GetBytes(RecoveryCode.SecretSize), recoveryKey => Person.DidOf(signingKey, recoveryKey));

    private static void Write(string file, string line) =>
        DurableFile.Create(file, Encoding.ASCII.GetBytes($"{line}\n"), UnixFileMode.UserRead | UnixFileMode.UserWrite);

    private PublicKey ReadKey() =>
        Did.TryParseKey(RegularFile.ReadSecret(keyPath).Trim(), out var key)
            ? key
            : throw new InvalidDataException($"{keyPath} is damaged: remove it, and take a new recovery code");

    /// <summary>The account's key is fine, so a code that cannot be read must not keep it from opening.</summary>
    private RecoveryCode? TryRead(AccountOptions options)
    {
        try
        {
            return Read();
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            options.OnWarning($"the recovery code cannot be read: {e.Message}");
            return null;
        }
    }

    private RecoveryCode Read()
    {
        try
        {
            return RecoveryCode.Parse(RegularFile.ReadSecret(path));
        }
        catch (FormatException e)
        {
            throw new InvalidDataException($"{path} is damaged, so move it away: {e.Message}", e);
        }
    }
}
