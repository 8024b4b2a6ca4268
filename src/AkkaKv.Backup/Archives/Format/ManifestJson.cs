using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace AkkaKv.Backup.Archives.Format;

/// <summary>
/// The file format of manifests and their pages: <c>{"sha256":"…","version":1,"content":…}</c>. The checksum covers all bytes after the first comma.
/// </summary>
internal static class ManifestJson
{
    public const int BytesMax = 256 << 20;

    private const int HeaderLength = 77;

    private static ReadOnlySpan<byte> Opening => "\"version\":1,\"content\":"u8;

    private static ReadOnlySpan<byte> Closing => "}\n"u8;

    public static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    public static byte[] Write<T>(T content) =>
        AddChecksum([.. Opening, .. JsonSerializer.SerializeToUtf8Bytes(content, typeof(T), ManifestJsonContext.Default), .. Closing]);

    public static byte[] AddChecksum(ReadOnlySpan<byte> rest) => [.. Header(rest), .. rest];

    public static T Read<T>(string path, ReadOnlySpan<byte> bytes, Func<T, bool> isValid)
    {
        if (bytes.Length < HeaderLength || !bytes.StartsWith(Header(bytes[HeaderLength..])))
        {
            throw new BackupException(BackupFailureKind.Damaged, $"{path} is damaged: its checksum is wrong.");
        }

        var rest = bytes[HeaderLength..];
        if (!rest.StartsWith(Opening) || !rest.EndsWith(Closing))
        {
            throw new BackupException(
                BackupFailureKind.Other, $"{path} has an unknown format version. This program reads version 1; use the release that wrote the archive.");
        }

        try
        {
            var json = rest[Opening.Length..^Closing.Length];
            RefuseNulls(json);
            return JsonSerializer.Deserialize(json, typeof(T), ManifestJsonContext.Default) is T content && isValid(content)
                ? content
                : throw new JsonException();
        }
        catch (JsonException)
        {
            throw new BackupException(BackupFailureKind.Damaged, $"{path} is damaged: its content is not valid.");
        }
    }

    private static byte[] Header(ReadOnlySpan<byte> rest) => Encoding.ASCII.GetBytes($"{{\"sha256\":\"{Hash(rest)}\",");

    /// <summary>Refuses JSON nulls: the archive format has none, but the serializer would accept them in arrays.</summary>
    private static void RefuseNulls(ReadOnlySpan<byte> json)
    {
        for (var reader = new Utf8JsonReader(json); reader.Read();)
        {
            if (reader.TokenType == JsonTokenType.Null)
            {
                throw new JsonException();
            }
        }
    }
}

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(RestorePointsJsonConverter)])]
[JsonSerializable(typeof(Manifest))]
[JsonSerializable(typeof(List<RestorePointGroup>))]
internal sealed partial class ManifestJsonContext : JsonSerializerContext;
