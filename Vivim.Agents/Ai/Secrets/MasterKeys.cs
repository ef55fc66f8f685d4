using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Vivim.Actors.Settings;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Secrets;

/// <summary>
/// Envelope encryption of provider keys with AES-256-GCM. Each secret has a data key of its own, which a master key seals.
/// An envelope opens only for its key's name, provider and address, so whoever can write the database cannot redirect a secret.
/// Thread-safe.
/// </summary>
public sealed class MasterKeys(SettingsReader settings)
{
    private const string Setting = "ai.master-key";
    private const int KeyBytes = 32, NonceBytes = 12, TagBytes = 16;

    private readonly Lock creating = new();
    private volatile IReadOnlyList<(string Id, byte[] Key)> known = [];

    private string OwnFile =>
        Path.Combine(settings.Text("network") is { Length: > 0 } network ? network : settings.Text("data"), "keys", "master.key");

    /// <summary>Writes keys/master.key, unless it exists or the settings give a master key.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE: the file cannot be written.</exception>
    public void CreateIfNone()
    {
        try
        {
            lock (creating)
            {
                if (settings.Text($"{Setting}-file").Length > 0 || settings.Secret(Setting).Length > 0 || File.Exists(OwnFile)) return;
                var line = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(KeyBytes)) + "\n";
                DurableFile.Create(OwnFile, Encoding.ASCII.GetBytes(line), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Missing("there is no master key, and the node cannot write one");
        }
    }

    /// <summary>Seals a secret under the first master key.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    internal KeySecret Seal(V1.ApiKey key, string secret)
    {
        var dataKey = RandomNumberGenerator.GetBytes(KeyBytes);
        return Wrap(key, dataKey, Encrypt(dataKey, Encoding.UTF8.GetBytes(secret), key));
    }

    /// <summary>Seals an envelope's data key under the first master key. The secret itself is not decrypted.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    internal KeySecret Reseal(V1.ApiKey key, KeySecret envelope) => Wrap(key, DataKey(key, envelope), envelope.SealedSecret);

    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    internal string Open(V1.ApiKey key, KeySecret envelope) =>
        Encoding.UTF8.GetString(Decrypt(DataKey(key, envelope), envelope.SealedSecret, key));

    private static byte[] BindingOf(V1.ApiKey key) =>
        Encoding.UTF8.GetBytes($"{key.Name}\n{key.Provider}\n{key.Address}\n{key.AllowsPrivateAddress}");

    /// <returns>The nonce, the tag and the ciphertext.</returns>
    private static ByteString Encrypt(byte[] with, byte[] plain, V1.ApiKey key)
    {
        var box = new byte[NonceBytes + TagBytes + plain.Length].AsSpan();
        RandomNumberGenerator.Fill(box[..NonceBytes]);
        using var cipher = new AesGcm(with, TagBytes);
        cipher.Encrypt(box[..NonceBytes], plain, box[(NonceBytes + TagBytes)..], box.Slice(NonceBytes, TagBytes), BindingOf(key));
        return ByteString.CopyFrom(box);
    }

    private static byte[] Decrypt(byte[] with, ByteString sealedBytes, V1.ApiKey key)
    {
        try
        {
            var box = sealedBytes.Span;
            var ciphertext = box[(NonceBytes + TagBytes)..];
            var plain = new byte[ciphertext.Length];
            using var cipher = new AesGcm(with, TagBytes);
            cipher.Decrypt(box[..NonceBytes], ciphertext, box.Slice(NonceBytes, TagBytes), plain, BindingOf(key));
            return plain;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentOutOfRangeException)
        {
            throw ErrorReason.MasterKeyUnusable.Because(
                $"the record of the key {key.Name} was changed after it was sealed: rotate the key");
        }
    }

    private KeySecret Wrap(V1.ApiKey key, byte[] dataKey, ByteString sealedSecret)
    {
        var first = Reload() is [var newest, ..] ? newest : throw Missing("there is no master key");
        return new KeySecret { MasterKeyId = first.Id, SealedDataKey = Encrypt(first.Key, dataKey, key), SealedSecret = sealedSecret };
    }

    /// <summary>An unknown id makes the node read its master keys again, so a rotation needs no restart.</summary>
    private byte[] DataKey(V1.ApiKey key, KeySecret envelope)
    {
        var master = Find(known) ?? Find(Reload()) ?? throw Missing($"the key {key.Name} needs the master key {envelope.MasterKeyId}");
        return Decrypt(master, envelope.SealedDataKey, key);

        byte[]? Find(IReadOnlyList<(string Id, byte[] Key)> keys) => keys.FirstOrDefault(one => one.Id == envelope.MasterKeyId).Key;
    }

    private IReadOnlyList<(string Id, byte[] Key)> Reload()
    {
        try
        {
            var text = settings.Secret(Setting) is { Length: > 0 } given ? given : File.Exists(OwnFile) ? RegularFile.ReadSecret(OwnFile)
                : "";
            var lines = text.Split((char[])['\n', ','], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (lines.Any(line => line.Length != 2 * KeyBytes || !line.All(char.IsAsciiHexDigit)))
                throw Missing($"a master key is {2 * KeyBytes} hexadecimal digits on a line");
            return known =
                [.. lines.Select(Convert.FromHexString).Select(key => (Convert.ToHexStringLower(SHA256.HashData(key))[..8], key))];
        }
        catch (Exception e) when (e is SettingsException or IOException or UnauthorizedAccessException)
        {
            throw Missing("the file of the master keys must exist, and be readable by its owner alone");
        }
    }

    private static CallRefusedException Missing(string what) =>
        ErrorReason.MasterKeyUnusable.Because($"{what}: the operator must check vivim.{Setting}-file, or else keys/master.key");
}
